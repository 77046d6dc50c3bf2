package fault

import "github.com/mqlab/mqlab/observe/moment"

// Outage is a broker that stays away until the client has used up its own retries.
var Outage = define(Kind{
	ID:       "outage",
	Hazard:   Connection,
	Help:     "the broker, or the server of the events, stays away for a while",
	Story:    "mqlab keeps the destination of the events away for a while",
	Error:    "a server was away",
	Strike:   func(t Target, _ moment.Moment) { t.TakeAway() },
	Recovery: []Step{Platform.SitOut, Platform.Restore, Platform.Resume, Platform.Renew},
})
