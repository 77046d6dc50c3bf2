package fault

import "github.com/mqlab/mqlab/observe/moment"

// Pause is a short freeze between a check and a write.
var Pause = define(Kind{
	ID:         "pause",
	Hazard:     Instances,
	Help:       "the write waits until a second instance has had the redelivery",
	Story:      "mqlab freezes the program before a write, and gives the message to a second instance",
	Holds:      true,
	Strike:     func(t Target, _ moment.Moment) { t.Freeze() },
	Survivable: true,
	Recovery:   []Step{Platform.Race},
})
