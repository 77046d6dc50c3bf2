package fault

import (
	"time"
)

// ExtendedOutage is an incident that takes a while to resolve. It follows a LongOutage that the program has got
// through by retrying, and its failure is a condition.
var ExtendedOutage = define(Kind{
	ID:       "extended-outage",
	Hazard:   Errors,
	Help:     "a long outage that lasts while the program retries, up to 15 minutes",
	Story:    "mqlab keeps a server away while the program retries, for up to 15 minutes",
	Error:    LongOutage.Error,
	Relays:   true,
	Trouble:  Absence,
	Lasts:    15 * time.Minute,
	OwnWorld: true,
	Recovery: LongOutage.Recovery,
})
