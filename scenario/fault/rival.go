package fault

import "github.com/mqlab/mqlab/observe/moment"

// Rival is two instances that both find that a row is missing, each for a message of its own.
var Rival = define(Kind{
	ID:         "rival",
	Hazard:     Instances,
	Help:       "the write waits until a second instance has had further messages",
	Story:      "mqlab holds the program before a write, and gives further messages to a second instance",
	Holds:      true,
	Doubles:    true,
	OwnWorld:   true,
	Strike:     func(t Target, _ moment.Moment) { t.Hold() },
	Survivable: true,
	Recovery:   []Step{Platform.Compete},
})
