package fault

import "github.com/mqlab/mqlab/observe/wire"

// Refuse is a broker that will not take a message, for example because of a size limit or a full queue.
var Refuse = define(Kind{
	ID:       "refuse",
	Hazard:   Connection,
	Help:     "the broker refuses the publish for good",
	Story:    "mqlab makes the broker refuse a publish for good",
	Error:    "the broker had refused a publish",
	Refusal:  wire.ErrRefuse,
	Recovery: []Step{Platform.Resume, Platform.Renew},
})
