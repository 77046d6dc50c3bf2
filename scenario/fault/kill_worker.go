package fault

import "github.com/mqlab/mqlab/observe/moment"

// KillWorker ends a child process alone, as the out-of-memory killer does.
var KillWorker = define(Kind{
	ID:     "kill-worker",
	Hazard: Workers,
	Help:   "kill only the consumer's child process that writes, counting only such writes",
	Story:  "mqlab kills only the worker process",
	Error:  "its worker process had died",
	AtWrites: &AtWrites{
		Counts: func(m moment.Moment) (moment.Moment, bool) { return m, m.Worker != 0 && !m.Provisional },
		Prefix: "worker killed before ",
	},
	Strike:   func(t Target, at moment.Moment) { t.KillProcess(at.Worker) },
	Recovery: []Step{Platform.Resume, Platform.Renew},
})
