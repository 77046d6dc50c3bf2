package fault

import "github.com/mqlab/mqlab/observe/moment"

// KillTwin is a crash of a host, after which all replicas start at the same time.
var KillTwin = define(Kind{
	ID:       "kill-twin",
	Hazard:   Instances,
	Help:     "SIGKILL, then two instances start at once",
	Story:    "mqlab kills the program and starts two instances at once",
	Doubles:  true,
	Strike:   func(t Target, _ moment.Moment) { t.Kill() },
	Recovery: []Step{Platform.Reap, Platform.StartTwo},
})
