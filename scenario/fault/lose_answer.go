package fault

import "github.com/mqlab/mqlab/observe/moment"

// LoseAnswer is a timeout or a failover after the server has done the work.
var LoseAnswer = define(Kind{
	ID:     "lose-answer",
	Hazard: Errors,
	Help:   "the request arrives, and its answer is lost",
	Story:  "mqlab lets a request arrive, drops the answer and breaks the connection",
	Error:  "the answer to a request was lost",
	Relays: true,
	AtWrites: &AtWrites{
		Counts: anyRequest,
		Prefix: "answer lost at ",
	},
	Strike:     func(t Target, at moment.Moment) { t.LoseAnswer(at.Thread) },
	Survivable: true,
	Recovery:   []Step{Platform.Resume, Platform.Renew},
})
