package fault

import "time"

// LongOutage is a failover or a restart of a server, which outlasts the usual retries of a client.
var LongOutage = define(Kind{
	ID:       "long-outage",
	Hazard:   Errors,
	Help:     "the server of the moment, or the broker, stays away for a minute",
	Story:    "mqlab keeps a server away for a minute",
	Error:    "a server was away",
	Relays:   true,
	Trouble:  Absence,
	Lasts:    time.Minute,
	Recovery: []Step{Platform.SitOut, Platform.Restore, Platform.Resume},
})
