package records

import (
	"cmp"
)

// Forbid ends the test, because the program is about to damage older data.
func (r *Records) Forbid(why error) {
	r.killAll()
	r.Contact.Forbidden = cmp.Or(r.Contact.Forbidden, why)
	r.Contact.Refused = cmp.Or(r.Contact.Refused, why)
}

// Avert kills all instances, because one of them is about to destroy data while its clock is ahead.
func (r *Records) Avert(change string, by *Instance) {
	r.Clocks.Averted = cmp.Or(r.Clocks.Averted, r.config.Hide(change))
	r.killAll()
	r.Contact.Subscribed = false
	r.Touch()
	r.Note(by, "ended", "reason", "restarted on the real clock before "+r.Clocks.Averted)
}
