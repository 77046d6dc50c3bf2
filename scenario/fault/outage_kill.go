package fault

// OutageKill is a crash at the end of an outage. A client that retries from memory survives an outage
// without a crash, although the program may have stopped waiting for the confirm.
var OutageKill = define(Kind{
	ID:       "outage-kill",
	Hazard:   Connection,
	Help:     "an outage that ends with SIGKILL",
	Story:    "mqlab keeps the broker away for a while, and then kills the program",
	Error:    "the broker was away until a crash",
	Strike:   Outage.Strike,
	Recovery: []Step{Platform.SitOut, Platform.Crash, Platform.Restore, Platform.Resume},
})
