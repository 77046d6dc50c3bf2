package verdict

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/steps"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// whyLost returns why a message has left its source without its work.
func (v *view) whyLost(m *history.Message) (c *cause, detail string) {
	for _, p := range slices.Concat(v.Profile.Events.Detours(m), m.Unsent) {
		if p.Copy && !p.Read {
			return misrouted, p.To
		}
	}
	t, sub := &v.Trials[m.Trial], v.Profile.Subscription
	switch vanished := sub.Vanishes || sub.Transient && t.FaultKind() == fault.RestartBroker; {
	case m.Ending == history.Dropped && vanished:
		return queueDeleted, ""
	case sub.AutoAck:
		return autoAck, ""
	case m.Ending == history.Unsubscribed:
		return unsubscribed, ""
	case m.Ending == history.Dropped:
		return expired, ""
	case m.Ending == history.PassedOver:
		return v.whyPassedOver(t)
	case m.Ending == history.Rejected:
		return discarded, ""
	case v.Profile.Guesses.SlowPolls && m.Work.Began != "":
		return maybeSwept, ""
	}
	return v.whyAcked(t, m)
}

func (v *view) whyPassedOver(t *history.Trial) (c *cause, detail string) {
	switch filters := v.Profile.Subscription.Filters; {
	case len(filters) > 1:
		return mixedFilters, strings.Join(filters, "; ")
	case t.Fault.NewGroup:
		return startsAtLatest, ""
	}
	return startsLater, ""
}

// whyAcked returns why the program has acknowledged a lost message.
func (v *view) whyAcked(t *history.Trial, m *history.Message) (c *cause, detail string) {
	if c, detail = v.whyDropped(t, m); c != nil {
		return c, detail
	}
	w, kind := m.Work, t.FaultKind()
	switch filters := v.Profile.Subscription.Filters; {
	case len(filters) > 1 && !w.StoredFirst:
		return v.whyPassedOver(t)
	case t.Overlapped && !w.Raced && v.written(m):
		return overwritten, ""
	case m.Ending == history.AckedStopping:
		return v.whyAckedAtStop(t, m)
	case m.Redelivered && !v.stoppedAfterEarlyAck(t, m):
		return v.whyRedeliveryFailed(m)
	case w.Erred && kind == fault.KillWorker:
		return workerLost, ""
	case w.Erred:
		return errorSwallowed, kind.Error
	case v.undisturbed(m):
		return v.whyUndone(m), ""
	}
	return v.whyInterrupted(t, m)
}

// whyAckedAtStop is whyAcked for an ack that has followed the signal to stop.
func (v *view) whyAckedAtStop(t *history.Trial, m *history.Message) (c *cause, detail string) {
	switch {
	case v.acksFirst(): // the signal has changed nothing about that
		return v.whyInterrupted(t, m)
	case t.FaultKind() == fault.TermGroup:
		return childStopped, v.Profile.StopSignal()
	}
	return ackedAtStop, v.Profile.StopSignal()
}

// undisturbed reports whether no fault has cut the work for a message short: its instance has lived
// on, or the message has got as many changes before its ack as a usual message gets at all.
func (v *view) undisturbed(m *history.Message) bool {
	return v.complete(m.Work) || (m.Work.Survived || m.Trial == 0) && !m.Work.Late
}

// written reports whether the work of a message was stored before its ack. A redelivery may have
// followed a part of the work.
func (v *view) written(m *history.Message) bool {
	return v.complete(m.Work) || m.Work.StoredFirst && v.finishesBeforeAck() && !m.Redelivered
}

func (v *view) complete(w history.Work) bool {
	usual := slices.DeleteFunc(v.Profile.One.Steps(), func(m moment.Moment) bool { return !m.Changes() })
	return w.StoredFirst && v.finishesBeforeAck() && w.Writes >= len(usual)
}

// finishesBeforeAck reports whether the baseline run has seen no change after the ack.
func (v *view) finishesBeforeAck() bool {
	ack := v.Profile.One.Settlement()
	return ack < 0 || !slices.ContainsFunc(v.Profile.One[ack:], moment.Moment.Changes)
}

// acksFirst reports whether the baseline run has seen the ack before all changes.
func (v *view) acksFirst() bool {
	return !v.finishesBeforeAck() && !slices.ContainsFunc(v.Profile.One[:v.Profile.One.Settlement()], moment.Moment.Changes)
}

// stoppedAfterEarlyAck reports whether a fault has stopped an instance between the ack of a redelivered message
// and its work. The history does not say why an instance has ended, so the kind of fault stands in for that.
func (v *view) stoppedAfterEarlyAck(t *history.Trial, m *history.Message) bool {
	stopsReceiver := t.FaultKind() == fault.Scale || t.Again != ""
	mayLookDone := m.Work.Began != "" // the program may have skipped the message because of an earlier write
	return v.acksFirst() && stopsReceiver && !m.Work.Survived && !mayLookDone
}

// whyRedeliveryFailed is whyAcked for a message that has come again.
func (v *view) whyRedeliveryFailed(m *history.Message) (c *cause, detail string) {
	got := v.Run(m.Trial).Compare(m.Number)
	again, missing := got.Redelivery(), got.Missing()
	surelyWrites := func(s steps.Step) bool { return writes(s) && s.Last().Encrypted == 0 } // under TLS, a query looks the same
	rewrote, stored := slices.ContainsFunc(again, surelyWrites), slices.ContainsFunc(got.Finished(), writes)
	switch {
	case again != nil && missing != nil && stored:
		return skippedStep, got.Name(missing[0])
	case !rewrote || missing != nil:
	case stored && steps.Comparison{Path: got.Path, Own: got.Finished()}.Missing() == nil:
		return rewritten, ""
	case !stored && v.inStaleBatch(m):
		return skippedInBatch, ""
	default:
		return skipped.with("it came again and got its writes, but the result is not the same as without the fault", ""), ""
	}
	switch {
	case m.Work.Began != "":
		return skippedAfter, m.Work.Began
	case v.Trials[m.Trial].Stalled > 0 && again == nil: // it came back before the crash
		return skippedInStall, ""
	}
	return skipped, ""
}

func writes(s steps.Step) bool { return s.Works() && s.Result == steps.Done }

// inStaleBatch reports whether a message was written together with one whose write had taken effect before the fault.
func (v *view) inStaleBatch(m *history.Message) bool {
	var stored []string
	for _, s := range v.Run(m.Trial).Steps() {
		switch {
		case !writes(s):
		case !s.AfterFault:
			stored = append(stored, s.Messages...)
		case s.About(m.Number) && slices.ContainsFunc(stored, s.About):
			return true
		}
	}
	return false
}

// eventless returns the message that stands for the missing events of a trial, which mention no message. That is a
// finished message whose steps lack a publish, or else the first one.
func (v *view) eventless(trial int, due []*history.Message) *history.Message {
	run, publishes := v.Run(trial), func(s steps.Step) bool { return s.Store() == steps.Broker }
	for _, m := range due {
		callEnded := m.Call.Attempts == 0 || m.Call.Answered || m.Optional
		settled := m.Owed == 0 && callEnded && v.Trials[trial].Stall == nil
		finished := settled && v.times[m.Number] == 1 && m.Place.Name == "" && !v.setAside(m)
		if finished && slices.ContainsFunc(run.Compare(m.Number).Missing(), publishes) {
			return m
		}
	}
	return due[0]
}

// whyUndone is whyAcked for an instance that had the time to do the work.
func (v *view) whyUndone(m *history.Message) *cause {
	switch {
	case m.Work.StoredFirst && v.inStaleBatch(m):
		return notShownInBatch
	case m.Work.StoredFirst:
		return notShown
	case v.malformed(m.Trial) != nil:
		return lostWithMalformed
	}
	return ackedUndone
}

// whyInterrupted is whyAcked for work that a fault has interrupted after the ack.
func (v *view) whyInterrupted(t *history.Trial, m *history.Message) (c *cause, detail string) {
	switch gap := v.gapInLateWork(t, m); {
	case gap != "":
		return abandoned, gap
	case v.Profile.Source.Commits && v.Profile.Rhythm.Timed && t.Stalled > 0:
		return timerCommit.with("a timer committed its offset while its write was still stalled",
			timerCommit.advice+"; if you wait for the write with a timeout, treat the timeout as a failure"), ""
	case v.Profile.Source.Commits && v.Profile.Rhythm.Timed:
		return timerCommit, ""
	case v.Profile.Source.Commits && v.acksFirst():
		c = committedFirst
	case v.Profile.Source.Commits:
		c = committedEarly
	default:
		c = ackedEarly
	}
	if t.Stalled > 0 {
		return c.with("reported as done within %s, while its write was still stalled",
			"wait until the write is committed, and treat a timeout as a failure"), terse(t.Stalled)
	}
	return c, ""
}

// gapInLateWork says where a fault has cut short the work that a program defers for a stored message, or returns "".
func (v *view) gapInLateWork(t *history.Trial, m *history.Message) string {
	if !m.Work.StoredFirst || v.finishesBeforeAck() {
		return ""
	}
	gap := gapOf(t)
	if t.After == history.TheAck || t.After == history.TheAnswer {
		gap = ""
	}
	if t.Fault.Messages > 1 && (gap != "" || v.workedAfterAck(m)) { // the gap may be that of another message
		return "amid several messages"
	}
	return gap
}

// workedAfterAck reports whether the program has stored something for a message after its ack.
func (v *view) workedAfterAck(m *history.Message) bool {
	own := v.Run(m.Trial).Compare(m.Number).Own
	ack := slices.IndexFunc(own, func(s steps.Step) bool { return s.Last().Settles() })
	return ack >= 0 && slices.ContainsFunc(own[ack:], writes)
}

// whyUnpublished returns why a handled message lacks its event to a destination.
func (v *view) whyUnpublished(m *history.Message, to string) (c *cause, detail string) {
	if m.Call.Attempts > 0 && m.Deliveries == 0 || v.Trials[m.Trial].FaultKind() == fault.ExtendedOutage {
		return v.whyEventless(m, to)
	}
	for _, p := range slices.Backward(m.Unsent) {
		switch failure := "publish to " + p.To + ", " + p.Why; {
		case !slices.Contains(p.Names[:], to):
		case p.Unconfirmed:
			return eventUnconfirmed, failure
		case v.Trials[m.Trial].FaultKind() == fault.OutageKill:
			return eventForgotten, p.To
		case !m.Redelivered && v.publishesBeforeAck():
			return eventRefused, failure
		}
	}
	switch p, overtaken := &v.Profile, overtakenPublish(&v.Trials[m.Trial], to); {
	case overtaken != "":
		return eventInFlight, overtaken
	case m.Redelivered || !v.publishesBeforeAck() || m.Work.Survived:
		return eventLost, to
	case p.Source.Commits && p.Rhythm.Timed:
		return eventOvertakenByTimer, to
	}
	return eventOvertaken, to
}

// overtakenPublish says which step has overtaken a held publish to a destination, or returns "".
func overtakenPublish(t *history.Trial, to string) string {
	if next, _ := t.Next(); !t.Overtook || next.Verb != moment.Publish || next.Target != to {
		return ""
	}
	return t.After + " came before the broker had confirmed its event for " + to
}

// publishesBeforeAck reports whether the handler itself publishes, and not the relay of an outbox.
func (v *view) publishesBeforeAck() bool {
	one := v.Profile.One
	publish, ack := one.Index(moment.Publish), one.Index(moment.Ack)
	return publish >= 0 && (publish < ack || ack < 0) && !slices.ContainsFunc(one[publish:], moment.Moment.Changes)
}

// firstMissing returns the destination at which a message's events first depart from those of the baseline run.
// The later events of a saga are missing only because of that one.
func (v *view) firstMissing(m *history.Message, otherwise string) string {
	got := map[string]int{}
	for _, p := range m.Published {
		got[p.Names[0]]++
	}
	for _, to := range m.Looped {
		got[to]++
	}
	for _, step := range v.Profile.One {
		if to := moment.General(step.Target); step.Verb == moment.Publish && step.Own && v.Profile.Events[to] > 0 {
			if got[to]--; got[to] < 0 {
				return to
			}
		}
	}
	return otherwise
}
