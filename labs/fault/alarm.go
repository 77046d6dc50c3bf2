package fault

import "github.com/mqlab/mqlab/gate/moment"

// Alarm is a write that takes longer than the timeout which the program has set with alarm or setitimer.
var Alarm = define(Kind{
	ID:     "alarm",
	Hazard: Errors,
	Help:   "the program's alarm interrupts the write",
	Story:  "mqlab lets the program's alarm go off during a write",
	Error:  "a write had timed out",
	AtWrites: &AtWrites{
		Counts: func(m moment.Moment) (moment.Moment, bool) {
			m, writes := anyWrite(m)
			return m, writes && m.Alarmed
		},
		Prefix: "alarm at ",
	},
	Strike: func(t Target, at moment.Moment) {
		if alarmed, can := t.(interface{ Alarm(thread int) }); can { // the methods of Target are released
			alarmed.Alarm(at.Thread)
		}
	},
	Recovery: []Step{Platform.Resume, Platform.Renew},
})
