package fault

// Scale is a rolling update under load.
var Scale = define(Kind{
	ID:         "scale",
	Hazard:     Instances,
	Help:       "a second instance joins and the first leaves while messages keep coming",
	Story:      "mqlab starts a second instance and stops the first while messages keep coming",
	Doubles:    true,
	Survivable: true,
	OwnWorld:   true,
	Recovery:   []Step{Platform.Scale},
})
