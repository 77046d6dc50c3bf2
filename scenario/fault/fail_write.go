package fault

import "github.com/mqlab/mqlab/observe/moment"

// FailWrite is a broken disk or database connection.
var FailWrite = define(Kind{
	ID:     "fail-write",
	Hazard: Errors,
	Help:   "the write returns an error",
	Story:  "mqlab makes a write return an error",
	Error:  "a write had failed",
	AtWrites: &AtWrites{
		Counts: anyWrite,
		Prefix: "error at ",
	},
	Strike: func(t Target, at moment.Moment) { t.FailWrite(at.Thread) },
	// Without Renew, the next fault would get the blame for a connection that stays broken.
	Recovery: []Step{Platform.Resume, Platform.Renew},
})
