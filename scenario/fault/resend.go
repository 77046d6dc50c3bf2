package fault

// SendAgain is a producer that repeats a message.
var SendAgain = define(Kind{
	ID:         "resend",
	Hazard:     Resend,
	Help:       "the messages are sent again",
	Story:      "mqlab sends the same message again",
	Survivable: true,
	Recovery:   []Step{Platform.Resend, Platform.Resume},
})
