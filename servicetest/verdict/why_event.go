package verdict

import (
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// whyEventMissing returns why a message has its row, and lacks its event to a destination.
func (v *view) whyEventMissing(m *history.Message, to string) *diagnosis {
	d := v.whyDisordered(m)
	if d == nil {
		return v.whyUnpublished(m, v.firstMissing(m, to))
	}
	d.extend(": an event to " + to + " is missing")
	return d.concerns(to)
}

// whyUnpublished returns why a handled message lacks its event to a destination.
func (v *view) whyUnpublished(m *history.Message, to string) *diagnosis {
	t := v.trial
	onlyRequested := isRequest(m) && m.Deliveries == 0
	if onlyRequested || t.FaultKind() == fault.ExtendedOutage {
		return v.whyEventless(m, to)
	}
	for _, p := range failedPublishes(m, to) {
		switch {
		case p.Unconfirmed:
			return eventUnconfirmed.afterFailure(p)
		case t.FaultKind() == fault.OutageKill:
			return eventForgotten.forEvent(p.To)
		case !m.Redelivered && v.publishesBeforeAck():
			return eventRefused.afterFailure(p)
		}
	}
	if overtookPublish(t, to) {
		return eventInFlight.afterOvertaking(t, to)
	}
	return v.endingWithEvent(v.whyAckedWithoutEvent(m).forEvent(to), m, to)
}

// whyAckedWithoutEvent is whyUnpublished if no publish has failed.
func (v *view) whyAckedWithoutEvent(m *history.Message) *cause {
	switch {
	case m.Redelivered, m.Work.Survived, !v.publishesBeforeAck():
		return eventLost
	case v.whyTooEarly() == timerCommit:
		return eventOvertakenByTimer
	}
	return eventOvertaken
}

// endingWithEvent completes a diagnosis whose reason ends with the destination of a missing event. Such a reason stands
// for the differences at that destination, so a report need not list them again.
func (v *view) endingWithEvent(d *diagnosis, m *history.Message, to string) *diagnosis {
	if to == "" {
		return d
	}
	all := slices.Concat(m.Differences, v.trial.Totals)
	return d.states(slices.DeleteFunc(all, func(other history.Difference) bool { return other.Event() != to })...)
}

// failedPublishes returns the events of a message to a destination that the broker has not kept, the latest first.
func failedPublishes(m *history.Message, to string) (failed []history.Publication) {
	for _, p := range slices.Backward(m.Unsent) {
		if slices.Contains(p.Names[:], to) {
			failed = append(failed, p)
		}
	}
	return failed
}

// afterFailure returns the diagnosis for a reason that describes a failed publish.
func (c *cause) afterFailure(p history.Publication) *diagnosis {
	return c.detailed("publish to " + p.To + ", " + p.Why).concerns(p.To).quotes(p.Why)
}

// afterOvertaking returns the diagnosis for a reason that names the step which has overtaken a held publish.
func (c *cause) afterOvertaking(t *history.Trial, to string) *diagnosis {
	return c.detailed(t.After + " came before the broker had confirmed its event for " + to).concerns(to).quotes(t.After)
}

// overtookPublish reports whether a step has overtaken a held publish to a destination.
func overtookPublish(t *history.Trial, to string) bool {
	if !t.Overtook {
		return false
	}
	next, _ := t.Next()
	return next.Verb == moment.Publish && next.Target == to
}

// publishesBeforeAck reports whether the handler itself publishes, and not the relay of an outbox.
func (v *view) publishesBeforeAck() bool {
	one := v.Profile.One
	publish, ack := one.Index(moment.Publish), one.Index(moment.Ack)
	if publish < 0 || slices.ContainsFunc(one[publish:], moment.Moment.Changes) {
		return false
	}
	return ack < 0 || publish < ack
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
		if step.Verb != moment.Publish || !step.Own {
			continue
		}
		to := moment.General(step.Target)
		if v.Profile.Events[to] <= 0 {
			continue
		}
		if got[to] == 0 {
			return to
		}
		got[to]--
	}
	return otherwise
}
