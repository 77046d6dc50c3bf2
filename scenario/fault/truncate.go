package fault

// Truncate is a producer with a bug, or with another version of the format.
var Truncate = define(Kind{
	ID:         "truncate",
	Hazard:     Malformed,
	Help:       "the middle message loses half of its body",
	Story:      "mqlab sends a truncated message amid well-formed messages",
	Truncates:  true,
	Survivable: true,
	OwnWorld:   true,
	Recovery:   []Step{Platform.Endure},
})
