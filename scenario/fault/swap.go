package fault

// Swap is a message that overtakes an earlier message of its life cycle.
var Swap = define(Kind{
	ID:         "swap",
	Hazard:     Order,
	Help:       "the message of `part` is sent before its predecessor",
	Story:      "mqlab sends two messages of a life cycle in the wrong order",
	Survivable: true,
	Recovery:   []Step{Platform.Overtake, Platform.Resume},
})
