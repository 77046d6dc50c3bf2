package fault

import "time"

// NeverAnswer is a service that has frozen, or a connection that a firewall has forgotten.
var NeverAnswer = define(Kind{
	ID:       "hang",
	Hazard:   Hang,
	Help:     "the request is never answered, while up to an hour skips",
	Story:    "mqlab leaves a call unanswered for up to an hour",
	Error:    "a call had not been answered",
	Relays:   true,
	Trouble:  Silence,
	Lasts:    time.Hour,
	AtWrites: &AtWrites{Counts: anyRequest, Prefix: "no answer to "},
	Recovery: []Step{Platform.SitOut, Platform.Resume},
})
