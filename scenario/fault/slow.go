package fault

import "github.com/mqlab/mqlab/observe/moment"

// Overrun is a handler that waits for a slow database or service, while its other threads run on.
var Overrun = define(Kind{
	ID:         "overrun",
	Hazard:     Slow,
	Help:       "the write waits while time skips, until the message is delivered again",
	Story:      "mqlab holds a handler before a write, and skips time until the message is delivered again",
	Holds:      true,
	Strike:     func(t Target, _ moment.Moment) { t.Hold() },
	Survivable: true,
	Recovery:   []Step{Platform.Outlast},
})
