package fault

import "github.com/mqlab/mqlab/observe/moment"

// TermGroup is a shutdown as under systemd.
var TermGroup = define(Kind{
	ID:         "term-group",
	Hazard:     Workers,
	Help:       "SIGTERM to all processes",
	Story:      "mqlab sends SIGTERM to all processes of the program",
	Strike:     func(t Target, _ moment.Moment) { t.Terminate(true) },
	Survivable: true,
	Recovery:   []Step{Platform.Reap, Platform.Resume},
})
