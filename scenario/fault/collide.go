package fault

import "github.com/mqlab/mqlab/observe/moment"

// Collide is two messages of a life cycle that are handled at the same time.
var Collide = define(Kind{
	ID:         "collide",
	Hazard:     Order,
	Help:       "the write waits until the next message of the life cycle has had its turn",
	Story:      "mqlab holds a handler before a write, and sends the next message of the life cycle",
	Holds:      true,
	Strike:     func(t Target, _ moment.Moment) { t.Hold() },
	Survivable: true,
	Recovery:   Swap.Recovery,
})
