package fault

import "github.com/mqlab/mqlab/observe/moment"

// Kill is a crash. It is the kind of a fault that names no other kind.
var Kill = define(Kind{
	ID:       "kill",
	Hazard:   Crash,
	Help:     "SIGKILL (default)",
	Story:    "mqlab kills the program with SIGKILL",
	Strike:   func(t Target, _ moment.Moment) { t.Kill() },
	Recovery: []Step{Platform.Reap, Platform.Resume},
})
