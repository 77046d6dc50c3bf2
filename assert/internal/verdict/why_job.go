package verdict

import (
	"fmt"
	"strings"
	"time"

	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// outlasted reports whether the test has waited longer than any lease lasts.
func (v *view) outlasted() bool {
	return v.Profile.Clock.Skips && v.Profile.Clock.Wait >= history.LongestLease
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
func (v *view) whyJobLost(m *history.Message) (c *cause, detail string) {
	t, w := &v.Trials[m.Trial], m.Work
	during := occasion(t)
	if m.Place.Name != "" {
		return parked, m.Place.Name + during
	}
	if c, detail = v.whyConcluded(t, m); c != nil {
		return c, detail
	}
	waited := Waited(v.Profile.Clock)
	unfinished := "fetched, and never finished" + during + "; mqlab waited for " + waited
	switch {
	case !v.outlasted():
		return leased, "not done within " + waited
	case m.Deliveries == 0:
		return neverReturned, "no worker has read it, although later jobs have arrived; mqlab waited for " + waited
	case w.Erred && t.FaultKind().Hazard == fault.Errors && !w.Orphaned, v.crashedTwice(t) && !v.inTheQueue(t):
		return givenUp, unfinished
	}
	return neverReturned, unfinished
}

// whyConcluded is whyJobLost for a job that the worker has ended like a finished job. For any other job
// the result is nil.
func (v *view) whyConcluded(t *history.Trial, m *history.Message) (c *cause, detail string) {
	w, kind := m.Work, t.FaultKind()
	switch acked := v.seesAck() && !w.Crowded; {
	case !w.Concluded, !acked && !v.outlasted():
	case m.Redelivered:
		return v.whyRedeliveryFailed(m)
	case w.Erred && kind == fault.KillWorker:
		return workerLost, ""
	case w.Erred && (acked || !w.Orphaned):
		return errorSwallowed, kind.Error
	case acked && !w.Orphaned:
		return v.whyUndone(m), ""
	case acked && kind.Hazard == fault.Crash:
		return ackedEarly, ""
	}
	return nil, ""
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
func (v *view) whyWorkerStalled(s *history.Stall) (c *cause, detail string) {
	switch waited := s.Waited.Round(time.Second).String(); {
	case s.CrashLoop != "":
		return crashLoop, s.CrashLoop
	case s.Restarted || s.Unsubscribed:
		return neverReady.with("the restarted worker has not talked to its queue within %s", ""), waited
	case !v.outlasted():
		return leased, "not fetched within " + Waited(v.Profile.Clock)
	case s.Silent != "":
		return disconnected, s.Silent
	}
	return unfetched, Waited(v.Profile.Clock)
}

// slowCondition returns the condition that a slow handler has shown.
func slowCondition(t *history.Trial, c *cause, p *history.Profile) string {
	switch silence := p.Subscription.Silence; {
	case t.Held == 0 && c == raced:
		return fault.Slow.Condition() + " or the start of another instance"
	case t.Held > 0 && p.Subscription.NoTimeout && silence > 0:
		return "a handler blocks the client's heartbeats for less than " + terse(silence)
	case t.Held == 0, p.Subscription.NoTimeout:
		return fault.Slow.Condition()
	case silence > 0 && silence < t.Held:
		return fmt.Sprintf("a handler takes less than %s, or %s if it blocks the client's heartbeats", terse(t.Held), terse(silence))
	case !p.Source.Jobs:
		return "a handler takes less than " + terse(t.Held)
	}
	return "a job takes less than " + terse(t.Held)
}

// unseenLease returns why a duplicate may still come after the test, or "".
func (v *view) unseenLease() string {
	if !v.Profile.Source.Jobs || v.outlasted() || v.Profile.Jobs.Lease > 0 {
		return ""
	}
	return "no job has come back within " + Waited(v.Profile.Clock) + ", so a lease may still bring a finished job back"
}
