package fault

// LoseConfirm is a broken network between the producer and the broker.
var LoseConfirm = define(Kind{
	ID:         "lose-confirm",
	Hazard:     Connection,
	Help:       "the command of `send` does not get its confirm for a further message",
	Story:      "mqlab drops the broker's confirm on its way to the producer",
	Survivable: true,
	Recovery:   []Step{Platform.LoseConfirm, Platform.Resume},
})
