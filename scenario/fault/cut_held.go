package fault

import "github.com/mqlab/mqlab/observe/moment"

// CutHeld is a broken network while a message is being handled.
var CutHeld = define(Kind{
	ID:     "cut-held",
	Hazard: Connection,
	Help:   "the connections break, and the write waits for the redelivery",
	Story:  "mqlab breaks the connections to the broker, and holds a write until the redelivery",
	Holds:  true,
	Strike: func(t Target, _ moment.Moment) {
		t.Sever()
		t.Hold()
	},
	Survivable: true,
	Recovery:   []Step{Platform.Overtake, Platform.Resume},
})
