package fault

import "github.com/mqlab/mqlab/observe/moment"

// Freeze is a pause so long that the broker takes the program for dead.
var Freeze = define(Kind{
	ID:            "freeze",
	Hazard:        Instances,
	Help:          "a second instance takes over, then the first continues",
	Story:         "mqlab freezes the program until a second instance has taken over",
	Strike:        func(t Target, _ moment.Moment) { t.Freeze() },
	CountsWithAll: true,
	Survivable:    true,
	Recovery:      []Step{Platform.TakeOver},
})
