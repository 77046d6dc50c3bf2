package fault

// FileOutage is a full disk, or a SQLite database that another process keeps locked.
var FileOutage = define(Kind{
	ID:       "file-outage",
	Hazard:   Errors,
	Help:     "each write to the file of the moment fails for a minute",
	Story:    "mqlab makes each write to a file fail for a minute",
	Error:    "the writes to a file kept failing",
	Trouble:  Absence,
	Lasts:    LongOutage.Lasts,
	AtWrites: &AtWrites{Counts: anyWrite, Prefix: "outage at "},
	Recovery: LongOutage.Recovery,
})
