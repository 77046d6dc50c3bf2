package fault

import "github.com/mqlab/mqlab/observe/moment"

// Cut is a broken network. The program reconnects, or it ends and is restarted.
var Cut = define(Kind{
	ID:       "cut",
	Hazard:   Connection,
	Help:     "the connections break",
	Story:    "mqlab breaks the program's connections to the broker",
	Strike:   func(t Target, _ moment.Moment) { t.Sever() },
	Recovery: []Step{Platform.Resume},
})
