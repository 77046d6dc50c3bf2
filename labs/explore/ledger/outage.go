package ledger

import (
	"time"

	"github.com/mqlab/mqlab/gate/moment"
)

// outage is the state of a fault that keeps the broker or another server away.
type outage struct {
	on     bool
	server string // empty for the broker
}

func (t *target) TakeAway() {
	r := t.records
	if r.Current.outage.on = true; t.at.Verb != moment.Publish {
		r.Current.outage.server = t.at.Target
		t.instance.Process.Fail(t.at.Thread)
		return
	}
	r.Proxy.Away(true)
	t.Sever()
}

// failsAway fails a request to the server that is away.
func (t *Trial) failsAway(m moment.Moment, by *Instance) bool {
	o := &t.outage
	if !o.on || m.Verb != moment.Send || m.Target != o.server {
		return false
	}
	by.Process.Fail(m.Thread)
	return true
}

// KillInOutage kills the running instance. The outage may already have ended that instance.
func (r *Records) KillInOutage() {
	if hit := (&target{records: r, instance: r.Latest()}); !hit.instance.Ended() {
		hit.Kill()
		r.Current.Outlasted = false // the kill ends every request
		r.Note(hit.instance, hit.status, "fault", "kill during the outage")
	}
}

// Restore ends an outage.
func (r *Records) Restore() {
	r.Current.outage.on = false
	r.Proxy.Away(false)
	r.Touch()
	r.Note(r.Latest(), "restored", "after", r.Current.Outage.Round(time.Second/10).String())
}
