package fault

import "github.com/mqlab/mqlab/observe/moment"

// Term is a shutdown as in Docker and Kubernetes.
var Term = define(Kind{
	ID:         "term",
	Hazard:     Shutdown,
	Help:       "SIGTERM to the main process",
	Story:      "mqlab sends SIGTERM to the program's main process",
	Strike:     func(t Target, _ moment.Moment) { t.Terminate(false) },
	Survivable: true,
	Recovery:   []Step{Platform.Reap, Platform.Resume},
})
