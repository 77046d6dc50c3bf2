package fault

import "github.com/mqlab/mqlab/observe/wire"

// Cancel is a queue that was deleted, or whose node has failed. The connection stays open.
var Cancel = define(Kind{
	ID:         "cancel",
	Hazard:     Broker,
	Help:       "RabbitMQ takes the ack, and cancels the consumer",
	Story:      "mqlab makes the broker cancel the consumer (basic.cancel)",
	Condition:  "the broker never cancels the consumer",
	Trouble:    Dismissal,
	Refusal:    wire.ErrDismiss,
	Survivable: true,
	Recovery:   []Step{Platform.Resume},
})
