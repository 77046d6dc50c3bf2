package fault

// Rewind is a reset of the group's offsets.
var Rewind = define(Kind{
	ID:            "rewind",
	Hazard:        Resend,
	Help:          "the group reads the messages again",
	Story:         "mqlab makes the consumer group read the messages again",
	NeedsTopic:    true,
	CountsWithAll: true,
	Survivable:    true,
	Recovery:      []Step{Platform.Rewind, Platform.Resume},
})
