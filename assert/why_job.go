package assert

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
	kind := t.FaultKind()
	acked := w.Concluded && v.seesAck() && !w.Crowded
	switch ended := acked || w.Concluded && v.outlasted(); {
	case m.Place.Name != "":
		return parked, m.Place.Name + occasion(t)
	case m.Deliveries == 0 && v.outlasted():
		return neverReturned, "gone from the queue before the worker had read it" + occasion(t)
	case ended && m.Redelivered:
		return whyRedeliveryFailed(w), w.Began
	case ended && w.Erred && kind == fault.KillWorker:
		return workerLost, ""
	case ended && w.Erred:
		return errorSwallowed, kind.Error
	case acked && !w.Orphaned:
		return v.whyUndone(m), ""
	case acked && kind.Hazard == fault.Crash:
		return ackedEarly, ""
	case !v.outlasted():
		return leased, "not done within " + Waited(v.Profile.Clock)
	}
	detail = "fetched, and never finished" + occasion(t) + "; mqlab waited for " + Waited(v.Profile.Clock)
	if w.Erred && kind.Hazard == fault.Errors && !w.Orphaned || v.crashedTwice(t) && m.Deliveries > 1 {
		return givenUp, detail
	}
	return neverReturned, detail
}

// crashedTwice reports whether a fault has killed the worker of a job twice. A queue may give up on such
// a job, because the job itself may be the cause.
func (v *view) crashedTwice(t *history.Trial) bool { return v.Profile.Source.Jobs && t.Again != "" }

// seesAck reports whether a finished job ends with a request to the queue.
func (v *view) seesAck() bool {
	one := v.Profile.One.Steps()
	return len(one) > 0 && one[len(one)-1].Chore
}

// whyUnfetched returns the cause for a running worker that has left a job in its queue.
func (v *view) whyUnfetched(s *history.Stall) (c *cause, detail string) {
	switch {
	case v.Profile.Jobs.Server == "":
		return hangs, s.Waited.Round(time.Second).String()
	case !v.outlasted():
		return leased, "not fetched within " + Waited(v.Profile.Clock)
	}
	return unfetched, Waited(v.Profile.Clock)
}

// slowCondition returns the condition that a slow handler has shown.
func slowCondition(t *history.Trial, p *history.Profile) string {
	if silence := p.Subscription.Silence; silence > 0 && silence < t.Held {
		return fmt.Sprintf("a handler takes less than %s, or %s if it blocks the client's heartbeats", terse(t.Held), terse(silence))
	}
	if !p.Source.Jobs {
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
