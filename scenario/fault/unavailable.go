package fault

import "github.com/mqlab/mqlab/observe/moment"

// Unavailable is an HTTP service that is overloaded or being deployed.
var Unavailable = define(Kind{
	ID:     "unavailable",
	Hazard: Errors,
	Help:   "the plain HTTP request gets a 503",
	Story:  "mqlab answers an HTTP request with 503",
	Error:  "the server had answered 503",
	Relays: true,
	AtWrites: &AtWrites{
		Counts: func(m moment.Moment) (moment.Moment, bool) { return m, m.HTTP() },
		Prefix: "503 at ",
	},
	Strike:   func(t Target, at moment.Moment) { t.Unavailable(at.Thread) },
	Recovery: []Step{Platform.Resume, Platform.Renew},
})
