package fault

import (
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
)

// Alarm is a write that takes longer than the timeout which the program has set with alarm or setitimer.
var Alarm = define(Kind{
	ID:     "alarm",
	Hazard: Errors,
	Help:   "the program's alarm interrupts the write",
	Story:  "mqlab lets the program's alarm go off during a write",
	Error:  "a write had timed out",
	AtWrites: &AtWrites{
		Counts: interruptible,
		Prefix: "alarm at ",
	},
	Strike:   func(t Target, at moment.Moment) { t.Alarm(at.Thread) },
	Recovery: []Step{Platform.Resume, Platform.Renew},
})

// interruptible leaves out SQLite, which finishes its statement before the program's handler runs.
func interruptible(m moment.Moment) (moment.Moment, bool) {
	if !m.Alarmed || units.InSQLite(m) {
		return m, false
	}
	return anyWrite(m)
}
