package fault

// Twin runs two instances at once, as a rolling update does.
var Twin = define(Kind{
	ID:            "twin",
	Hazard:        Instances,
	Help:          "a second instance joins",
	Story:         "mqlab starts a second instance of the program",
	CountsWithAll: true,
	Doubles:       true,
	Survivable:    true,
	OwnWorld:      true,
	Recovery:      []Step{Platform.Join},
})
