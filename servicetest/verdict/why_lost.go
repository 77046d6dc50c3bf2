package verdict

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/steps"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// whyLost returns why a message has left its source without its work.
func (v *view) whyLost(m *history.Message) *diagnosis {
	for _, p := range slices.Concat(v.Profile.Events.Detours(m), m.Unsent) {
		if p.Copy && !p.Read {
			return misrouted.forEvent(p.To)
		}
	}
	switch t := v.trial; {
	case m.Ending == history.Dropped && v.queueVanishes(t):
		return queueDeleted.plain()
	case v.Profile.Subscription.AutoAck:
		return autoAck.plain()
	case m.Ending == history.Unsubscribed:
		return unsubscribed.plain()
	case m.Ending == history.Dropped:
		return expired.plain()
	case m.Ending == history.PassedOver:
		return v.whyPassedOver(t)
	case m.Ending == history.Rejected:
		return discarded.plain()
	default:
		return v.whyAcked(t, m)
	}
}

// queueVanishes reports whether the fault of a trial can take the queue away.
func (v *view) queueVanishes(t *history.Trial) bool {
	s := &v.Profile.Subscription
	return s.Vanishes || s.Transient && t.FaultKind() == fault.RestartBroker
}

func (v *view) mixesFilters() bool { return len(v.Profile.Subscription.Filters) > 1 }

func (v *view) whyPassedOver(t *history.Trial) *diagnosis {
	switch {
	case v.mixesFilters():
		return mixedFilters.quoting(strings.Join(v.Profile.Subscription.Filters, "; "))
	case t.Fault.NewGroup:
		return startsAtLatest.plain()
	}
	return startsLater.plain()
}

// whyAcked returns why the program has acknowledged a lost message.
func (v *view) whyAcked(t *history.Trial, m *history.Message) *diagnosis {
	if d := whyDropped(t, m); d != nil {
		return d
	}
	switch {
	case v.mixesFilters() && !m.Work.StoredFirst:
		return v.whyPassedOver(t)
	case t.Overlapped && !m.Work.Raced && v.written(m):
		return overwritten.plain()
	case m.Ending == history.AckedStopping:
		return v.whyAckedAtStop(t, m)
	case m.Redelivered && !v.stoppedAfterEarlyAck(t, m):
		return v.whyRedeliveryFailed(m)
	case m.Work.Erred:
		return whyAckedAfterError(t.FaultKind())
	case v.undisturbed(m):
		return v.whyUndone(m).plain()
	}
	return v.whyInterrupted(t, m)
}

func whyAckedAfterError(kind *fault.Kind) *diagnosis {
	if kind == fault.KillWorker {
		return workerLost.plain()
	}
	return errorSwallowed.detailed(kind.Error)
}

// whyAckedAtStop is whyAcked for an ack that has followed the signal to stop.
func (v *view) whyAckedAtStop(t *history.Trial, m *history.Message) *diagnosis {
	switch {
	case v.acksFirst(): // the signal has changed nothing about that
		return v.whyInterrupted(t, m)
	case t.FaultKind() == fault.TermGroup:
		return childStopped.detailed(v.Profile.StopSignal())
	}
	return ackedAtStop.detailed(v.Profile.StopSignal())
}

// undisturbed reports whether no fault has cut the work for a message short: its instance has lived
// on, or the message has got as many changes before its ack as a usual message gets at all.
func (v *view) undisturbed(m *history.Message) bool {
	if v.complete(m) {
		return true
	}
	livedOn := m.Work.Survived || v.isBaseline()
	return livedOn && !m.Work.Late
}

// written reports whether the work of a message was stored before its ack. A redelivery may have
// followed a part of the work.
func (v *view) written(m *history.Message) bool {
	if m.Redelivered {
		return v.complete(m)
	}
	return v.storedBeforeAck(m)
}

func (v *view) storedBeforeAck(m *history.Message) bool {
	return m.Work.StoredFirst && v.finishesBeforeAck()
}

func (v *view) complete(m *history.Message) bool {
	usual := slices.DeleteFunc(v.Profile.One.Steps(), func(m moment.Moment) bool { return !m.Changes() })
	return v.storedBeforeAck(m) && m.Work.Writes >= len(usual)
}

// finishesBeforeAck reports whether the baseline run has seen no change after the ack.
func (v *view) finishesBeforeAck() bool {
	ack := v.Profile.One.Settlement()
	return ack < 0 || !slices.ContainsFunc(v.Profile.One[ack:], moment.Moment.Changes)
}

// acksFirst reports whether the baseline run has seen the ack before all changes.
func (v *view) acksFirst() bool {
	if v.finishesBeforeAck() {
		return false
	}
	return !slices.ContainsFunc(v.Profile.One[:v.Profile.One.Settlement()], moment.Moment.Changes)
}

// stoppedAfterEarlyAck reports whether a fault has stopped an instance between the ack of a redelivered message
// and its work.
func (v *view) stoppedAfterEarlyAck(t *history.Trial, m *history.Message) bool {
	if m.Work.Began != "" { // the program may have skipped the message because of that earlier write
		return false
	}
	// The history does not say why an instance has ended, so the kind of fault stands in for that.
	stopsReceiver := t.FaultKind() == fault.Scale || t.Again != ""
	mayAckFirst := v.acksFirst() || v.Profile.Rhythm.Period > 0 // a timer may fire at any step
	return stopsReceiver && !m.Work.Survived && mayAckFirst
}

// whyUndone is whyAcked for an instance that had the time to do the work.
func (v *view) whyUndone(m *history.Message) *cause {
	switch {
	case m.Work.StoredFirst && v.inStaleBatch(m):
		return notShownInBatch
	case m.Work.StoredFirst:
		return notShown
	case v.malformed() != nil:
		return lostWithMalformed
	}
	return ackedUndone
}

// whyInterrupted is whyAcked for work that a fault has interrupted after the ack.
func (v *view) whyInterrupted(t *history.Trial, m *history.Message) *diagnosis {
	if gap := v.gapInLateWork(t, m); gap != "" {
		return abandoned.quoting(gap)
	}
	switch c := v.whyTooEarly(); {
	case t.Stalled <= 0:
		return c.plain()
	case c == timerCommit:
		return c.with("a timer committed its offset while its write was still stalled",
			c.advice+"; if you wait for the write with a timeout, treat the timeout as a failure").plain()
	default:
		return c.with("reported as done within %s, while its write was still stalled",
			"wait until the write is committed, and treat a timeout as a failure").detailed(terse(t.Stalled))
	}
}

// whyTooEarly returns the way in which the program reports a message as done before its work.
func (v *view) whyTooEarly() *cause {
	switch {
	case !v.Profile.Source.Commits:
		return ackedEarly
	case v.Profile.Rhythm.Timed:
		return timerCommit
	case v.acksFirst():
		return committedFirst
	}
	return committedEarly
}

// gapInLateWork says where a fault has cut short the work that a program defers for a stored message, or returns "".
func (v *view) gapInLateWork(t *history.Trial, m *history.Message) string {
	if !m.Work.StoredFirst || v.finishesBeforeAck() {
		return ""
	}
	gap := gapOf(t)
	if t.StruckAfterAck() {
		gap = ""
	}
	if t.Fault.Messages <= 1 {
		return gap
	}
	if gap != "" || v.workedAfterAck(m) { // the gap may be that of another message
		return "amid several messages"
	}
	return ""
}

// workedAfterAck reports whether the program has stored something for a message after its ack.
func (v *view) workedAfterAck(m *history.Message) bool {
	own := v.run().Compare(m.Number).Own
	ack := slices.IndexFunc(own, steps.Action.Settles)
	return ack >= 0 && slices.ContainsFunc(own[ack:], steps.Action.Wrote)
}
