package fault

import "github.com/mqlab/mqlab/observe/moment"

// Copy is a double click, or a caller that repeats a request which is still at work.
var Copy = define(Kind{
	ID:         "copy",
	Hazard:     Resend,
	Help:       "the write waits until a second copy of the request has had its turn",
	Story:      "mqlab holds a request before a write, and sends the same request again",
	Holds:      true,
	Strike:     func(t Target, _ moment.Moment) { t.Hold() },
	Survivable: true,
	Recovery:   []Step{Platform.Repeat, Platform.Resume},
})
