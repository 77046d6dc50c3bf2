package fault

// SendAsNew is a producer that makes an ID for each attempt.
var SendAsNew = define(Kind{
	ID:         "resend-as-new",
	Hazard:     Resend,
	Help:       "the messages are sent again with new IDs",
	Story:      "mqlab sends the same body again with a new message ID",
	Survivable: true,
	Recovery:   []Step{Platform.ResendAsNew, Platform.Resume},
})
