package verdict

import (
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// A request that has succeeded needs its row and its event. A request that has failed for good needs
// both or neither.

// void reports whether a message has failed for its sender, and is rightly missing.
func (v *view) void(m *history.Message) bool {
	switch {
	case m.Halfway:
		return true
	case m.Sequence != nil, !m.Optional:
		return false
	case !isRequest(m):
		return v.absent(m)
	}
	return !v.hasRow(m) && !v.hasEvent(m)
}

// hasRow reports whether any probe has a row of a message, or the stores have a part of its work.
func (v *view) hasRow(m *history.Message) bool {
	if m.Begun || v.counted[m.Number] > 0 {
		return true
	}
	return slices.ContainsFunc(v.probesShowing(m), func(p history.Probe) bool { return !p.Events })
}

// hasEvent reports whether the proxy or a probe has seen an event of a message.
func (v *view) hasEvent(m *history.Message) bool {
	return v.Profile.Events.Any(m) || slices.ContainsFunc(v.probesShowing(m), func(p history.Probe) bool { return p.Events })
}

func (v *view) probesShowing(m *history.Message) (probes []history.Probe) {
	for i, times := range v.trial.Shown {
		if times[m.Number] > 0 {
			probes = append(probes, v.Setup.Probes[i])
		}
	}
	return probes
}

// whyRowless returns why a request lacks its row.
func (v *view) whyRowless(m *history.Message) *diagnosis {
	t, consumes := v.trial, !v.Profile.Source.OnlyRequests
	if missing, _ := v.checkEvents(m); missing != "" {
		if consumes { // the row may be the work of the event's consumer
			return v.whyEventless(m, v.firstMissing(m, missing))
		}
		if t.FaultKind() == fault.ExtendedOutage { // the row may only say that the event is unsent
			return v.whyEventless(m, missing)
		}
	}
	notStored := m.Optional || !v.hasRow(m)
	switch {
	case consumes && !v.hasRow(m):
		return v.whyLost(m)
	case notStored && v.hasEvent(m):
		return v.whyGhost().during(t, "")
	case m.Optional:
		return halfDone.during(t, "")
	}
	return v.whyAcked(t, m)
}

func (v *view) whyGhost() *cause {
	if v.usesHalves() {
		return halfGhost
	}
	return ghost
}

// whyEventless returns why a request lacks its event to a destination. An empty destination
// stands for the event probe.
func (v *view) whyEventless(m *history.Message, to string) *diagnosis {
	t := v.trial
	if s := t.Stall; s != nil && s.WaitsIn != "" {
		return waiting.detailed(s.WaitsIn)
	}
	if t.FaultKind() == fault.ExtendedOutage && to != "" {
		return eventGivenUp.detailed(to + " after an outage of " + retriedFor(t)).concerns(to)
	}
	for _, p := range failedPublishes(m, to) {
		switch {
		case p.Half:
			return halfUncommitted.forEvent(p.To)
		case p.Unconfirmed:
			return requestUnconfirmed.afterFailure(p)
		case t.FaultKind() == fault.OutageKill && m.Call.Answered:
			return eventForgotten.forEvent(p.To)
		case p.Late:
			return eventNotRepeated.afterFailure(p)
		case m.Call.Answered && m.Call.Attempts == 1:
			return requestEventFailed.afterFailure(p)
		}
	}
	return v.whyNeverPublished(t, m, to).concerns(to)
}

// whyNeverPublished is whyEventless if no failed publish explains the loss.
func (v *view) whyNeverPublished(t *history.Trial, m *history.Message, to string) *diagnosis {
	lack := "its event was never published to " + to
	if to == "" {
		lack = eventUnlisted.reason
	}
	switch {
	case to != "" && v.usesHalves():
		return halfUncommitted.detailed(to)
	case overtookPublish(t, to):
		return requestEventInFlight.afterOvertaking(t, to)
	case !m.Call.Answered:
		return v.endingWithEvent(storedWithoutEvent.during(t, lack), m, lastDestination(t, to))
	case m.Call.Attempts > 1:
		return v.endingWithEvent(repeatedWithoutEvent.detailed(lack), m, to)
	case m.Work.Erred:
		return v.endingWithEvent(answeredAfterError.detailed(t.FaultKind().Error+"; "+lack), m, to)
	}
	return v.endingWithEvent(answeredWithoutEvent.during(t, lack), m, lastDestination(t, to))
}

// lastDestination returns the destination with which a reason ends that names an event and then the occasion, or "".
func lastDestination(t *history.Trial, to string) string {
	switch next, _ := t.Next(); {
	case occasionOf(t).text == "":
		return to
	case occasionOf(t).gap == "", next.Verb != moment.Publish, next.Text != "":
		return ""
	default:
		return next.Target
	}
}

// usesHalves reports whether the events of the baseline run are half messages.
func (v *view) usesHalves() bool {
	return slices.ContainsFunc(v.usual, func(m *history.Message) bool {
		return slices.ContainsFunc(m.Published, func(p history.Publication) bool { return p.Half })
	})
}

// worded puts a diagnosis into the words of a service, if the program only answers requests.
func (v *view) worded(d *diagnosis) *diagnosis {
	if v.Profile.Source.OnlyRequests {
		d.cause = forRequests(d.cause)
	}
	return d
}

func forRequests(c *cause) *cause {
	const answerLater = "answer only after the work is committed"
	switch c {
	case skipped:
		return c.saying("the repeated request was answered without the work")
	case skippedAfter:
		return c.saying("%s was its last write before the fault, and the repeated request was answered without the work")
	case skippedStep:
		return c.saying("the repeated request was answered without the step %s")
	case abandoned:
		return c.saying("stored and answered, but never finished after a fault %s")
	case notShown:
		return c.saying("answered after a write for it, but missing from the probe").orUnprobed("answered after a write for it, but not done")
	case ackedUndone:
		return c.saying("answered, but missing from the probe").orUnprobed("answered, but not done")
	case ackedEarly:
		return c.with("answered before its work was stored", answerLater)
	case ackedAtStop:
		return c.with("answered after %s although its work was not done", answerLater)
	case childStopped:
		return c.saying("%s reached the child processes too, and unfinished work was answered")
	case workerLost:
		return c.with("answered although its worker process had died", answerLater)
	case errorSwallowed:
		return c.with("answered as a success although %s", "after an error, roll back what marks the request as done, and report the failure")
	case redone:
		return c.with(c.reason, "store the request's key under a unique key in the same transaction as the work").fitted(checkDuplicates)
	case hangs:
		return c.saying("the program runs but has answered no request for %s (--timeout)")
	case neverReady:
		return c.saying("the restarted program has not listened within %s")
	}
	return c
}
