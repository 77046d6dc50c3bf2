package verdict

import (
	"strings"
	"time"

	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// outlasted reports whether the test has waited longer than any lease lasts.
func (t Test) outlasted() bool {
	return t.Profile.Clock.Skips && t.Profile.Clock.Wait >= history.LongestLease
}

// Waited describes the longest wait for a job.
func Waited(c history.Clock) string {
	if c.Skips {
		return terse(c.Wait) + " of skipped time (--wait)"
	}
	return terse(c.Wait) + " of real time (--wait)"
}

// terse returns a duration without the units that are zero, such as 24h.
func terse(d time.Duration) string {
	return strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(d.String())
}

// whyJobLost returns why a job lacks its work.
func (v *view) whyJobLost(m *history.Message) *diagnosis {
	t := v.trial
	if isMoved(m) {
		return parked.during(t, m.Place.Name)
	}
	if d := v.whyConcluded(t, m); d != nil {
		return d
	}
	waited := Waited(v.Profile.Clock)
	if !v.outlasted() {
		return leased.detailed("not done within " + waited)
	}
	if m.Deliveries == 0 {
		return neverReturned.detailed("no worker has read it, although later jobs have arrived; mqlab waited for " + waited)
	}
	if isStillHeld := v.isBaseline() && v.seesAck() && !m.Work.Orphaned; isStillHeld {
		return hangs.saying("the running worker has fetched it, and has neither finished nor acknowledged it within %s").detailed(waited)
	}
	c := neverReturned
	if v.mayBeGivenUp(t, m) {
		c = givenUp
	}
	d := c.during(t, "fetched, and never finished")
	d.detail += "; mqlab waited for " + waited
	return d
}

// keepsComingBack reports whether a finished job has been delivered far more often than any job without a fault. A queue
// shows no acks, so this is the only sign of a job that never gets one. Trouble that lasts explains many attempts too.
func (v *view) keepsComingBack(m *history.Message) bool {
	if !v.Profile.Source.Jobs || !v.once(m) || isMoved(m) || v.trial.FaultKind().Trouble != 0 {
		return false
	}
	usual := 1
	for _, other := range v.usual {
		usual = max(usual, other.Recognized())
	}
	return m.Recognized() >= history.ManyAttempts*usual
}

// mayBeGivenUp reports whether the queue had a reason to take a job for failed.
func (v *view) mayBeGivenUp(t *history.Trial, m *history.Message) bool {
	if v.crashedTwice(t) && !v.inTheQueue(t) {
		return true
	}
	return t.FaultKind().Hazard == fault.Errors && m.Work.Erred && !m.Work.Orphaned
}

// whyConcluded is whyJobLost for a job that the worker has ended like a finished job. For any other job
// the result is nil.
func (v *view) whyConcluded(t *history.Trial, m *history.Message) *diagnosis {
	w, kind := m.Work, t.FaultKind()
	acked := v.seesAck() && !w.Crowded
	mayComeBack := !acked && !v.outlasted()
	switch {
	case !w.Concluded, mayComeBack:
		return nil
	case m.Redelivered:
		return v.whyRedeliveryFailed(m)
	case w.Erred && kind == fault.KillWorker:
		return workerLost.plain()
	case w.Orphaned && !acked: // the worker may have died before it was through
		return nil
	case w.Erred:
		return errorSwallowed.detailed(kind.Error)
	case !acked:
		return nil
	case !w.Orphaned:
		return v.whyUndone(m).plain()
	case kind.Hazard == fault.Crash:
		return ackedEarly.plain()
	}
	return nil
}

// crashedTwice reports whether a fault has killed the worker of a job twice. A queue may give up on such
// a job, because the job itself may be the cause.
func (v *view) crashedTwice(t *history.Trial) bool { return v.Profile.Source.Jobs && t.Again != "" }

// inTheQueue reports whether a second kill has struck the queue's own recovery.
func (v *view) inTheQueue(t *history.Trial) bool {
	next, _ := t.Next()
	return next.Target == v.Profile.Jobs.Server
}

// seesAck reports whether a finished job ends with a request to the queue.
func (v *view) seesAck() bool {
	one := v.Profile.One.Steps()
	return len(one) > 0 && one[len(one)-1].Chore
}

// whyWorkerStalled returns why a worker has left a job in its queue.
func (v *view) whyWorkerStalled(s *history.Stall) *diagnosis {
	switch {
	case s.CrashLoop != "":
		return crashLoop.quoting(s.CrashLoop)
	case s.Restarted, s.Unsubscribed:
		return neverReady.saying("the restarted worker has not talked to its queue within %s").detailed(waitedFor(s))
	case !v.outlasted():
		return leased.detailed("not fetched within " + Waited(v.Profile.Clock))
	case s.Silent != "":
		return disconnected.quoting(s.Silent)
	}
	return unfetched.detailed(Waited(v.Profile.Clock))
}

// unseenLease returns why a duplicate may still come after the test, or "".
func (t Test) unseenLease() string {
	leaseKnown := t.outlasted() || t.Profile.Jobs.Lease > 0
	if !t.Profile.Source.Jobs || leaseKnown {
		return ""
	}
	return "no job has come back within " + Waited(t.Profile.Clock) + ", so a lease may still bring a finished job back"
}
