package fault

import "github.com/mqlab/mqlab/gate/moment"

// FailWrite is a broken disk or database connection.
var FailWrite = define(Kind{
	ID:     "fail-write",
	Hazard: Errors,
	Help:   "the write returns an error",
	Story:  "mqlab makes a write return an error",
	AtWrites: &AtWrites{
		Counts: func(m moment.Moment) (moment.Moment, bool) {
			m.Provisional = false // an error at a statement takes another path than an error at the commit
			return m, m.Thread != 0
		},
		Prefix:  "error at ",
		Plural:  "errors at writes",
		Lacking: "the handler writes to no file and to no server but the broker",
	},
	Strike: func(t Target, at moment.Moment) { t.FailWrite(at.Thread) },
	// Without Renew, the next fault would get the blame for a connection that stays broken.
	Recovery: []Step{Platform.Resume, Platform.Renew},
})
