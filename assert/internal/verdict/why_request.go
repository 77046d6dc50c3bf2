package verdict

import (
	"slices"

	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// A request that has succeeded needs its row and its event. A request that has failed for good needs
// both or neither.

// void reports whether a message has failed for its sender, and is rightly missing.
func (v *view) void(m *history.Message) bool {
	if m.Halfway || m.Sequence != nil {
		return m.Halfway
	}
	if m.Call.Attempts == 0 {
		return m.Optional && v.times[m.Number] == 0
	}
	rows, events := v.traces(m)
	return m.Optional && !rows && !events
}

// traces reports whether any probe has a row of a message, and whether the message has an event.
func (v *view) traces(m *history.Message) (rows, events bool) {
	for i, times := range v.all {
		shown, listsEvents := times[m.Number] > 0, v.Setup.Probes[i].Events
		rows, events = rows || shown && !listsEvents, events || shown && listsEvents
	}
	return rows || m.Begun && v.Setup.ComparesState(), events || v.Profile.Events.Any(m)
}

// due returns the messages of a trial that need their events.
func (v *view) due(trial int) []*history.Message {
	if !v.Profile.Source.Requests {
		return v.own[trial]
	}
	return slices.DeleteFunc(slices.Clone(v.own[trial]), v.void)
}

// mayBeGhost returns a destination that may have got an event about a void request, or "". Such an
// event mentions no message, and so looks like the repeated event of another request.
func (v *view) mayBeGhost(m *history.Message) string {
	if m.Call.Attempts == 0 {
		return ""
	}
	_, surplus := v.Profile.Unmarked.Compare(v.Trials[m.Trial].Unmarked, len(v.due(m.Trial)))
	return surplus
}

// whyRowless returns why a request lacks its row.
func (v *view) whyRowless(m *history.Message) (c *cause, detail string) {
	t, source := &v.Trials[m.Trial], v.Profile.Source
	rows, events := v.traces(m)
	missing, _ := v.checkEvents(m)
	switch {
	case !source.OnlyRequests && missing != "": // the row may be the work of the event's consumer
		return v.whyEventless(m, v.firstMissing(m, missing))
	case t.FaultKind() == fault.ExtendedOutage && missing != "": // the row may only say that the event is unsent
		return v.whyEventless(m, missing)
	case !source.OnlyRequests && !rows:
		return v.whyLost(m)
	case events && (m.Optional || !rows) && v.usesHalves():
		return halfGhost, occasion(t)
	case events && (m.Optional || !rows):
		return ghost, occasion(t)
	case m.Optional:
		return halfDone, occasion(t)
	}
	return v.whyAcked(t, m)
}

// whyEventless returns why a request lacks its event to a destination. An empty destination
// stands for the event probe.
func (v *view) whyEventless(m *history.Message, to string) (c *cause, detail string) {
	t := &v.Trials[m.Trial]
	if s := t.Stall; s != nil && s.WaitsIn != "" {
		return waiting, s.WaitsIn
	}
	if t.FaultKind() == fault.ExtendedOutage && to != "" {
		return eventGivenUp(t, to)
	}
	for _, p := range slices.Backward(m.Unsent) {
		switch failure := "publish to " + p.To + ", " + p.Why; {
		case !slices.Contains(p.Names[:], to):
		case p.Half:
			return halfUncommitted, p.To
		case p.Unconfirmed:
			return requestUnconfirmed, failure
		case t.FaultKind() == fault.OutageKill && m.Call.Answered:
			return eventForgotten, p.To
		case p.Late:
			return eventNotRepeated, failure
		case m.Call.Answered && m.Call.Attempts == 1:
			return requestEventFailed, failure
		}
	}
	return v.whyNeverPublished(t, m, to)
}

// whyNeverPublished is whyEventless if no failed publish explains the loss.
func (v *view) whyNeverPublished(t *history.Trial, m *history.Message, to string) (c *cause, detail string) {
	lack := "its event was never published to " + to
	if to == "" {
		lack = eventUnlisted.reason
	}
	switch {
	case to != "" && v.usesHalves():
		return halfUncommitted, to
	case overtakenPublish(t, to) != "":
		return requestEventInFlight, overtakenPublish(t, to)
	case !m.Call.Answered:
		return storedWithoutEvent, lack + occasion(t)
	case m.Call.Attempts > 1:
		return repeatedWithoutEvent, lack
	case m.Work.Erred:
		return answeredAfterError, t.FaultKind().Error + "; " + lack
	}
	return answeredWithoutEvent, lack + occasion(t)
}

// usesHalves reports whether the events of the baseline run are half messages.
func (v *view) usesHalves() bool {
	return slices.ContainsFunc(v.own[0], func(m *history.Message) bool {
		return slices.ContainsFunc(m.Published, func(p history.Publication) bool { return p.Half })
	})
}

const keyOfRequest = "store the request's key under a unique key in the same transaction as the work"

// worded returns a cause in the words of a service, if the program only answers requests.
func (v *view) worded(c *cause) *cause {
	if v.Profile.Source.OnlyRequests {
		return forRequests(c)
	}
	return c
}

func forRequests(c *cause) *cause {
	const (
		skip   = "%s was its last write before the fault, and the repeated request was answered without the work"
		answer = "answer only after the work is committed"
	)
	words, ok := map[*cause][2]string{
		skipped:        {"the repeated request was answered without the work", ""},
		skippedAfter:   {skip, ""},
		skippedStep:    {"the repeated request was answered without the step %s", ""},
		abandoned:      {"stored and answered, but never finished after a fault %s", abandoned.advice},
		notShown:       {"answered after a write for it, but missing from the probe", ""},
		ackedUndone:    {"answered, but missing from the probe", ""},
		ackedEarly:     {"answered before its work was stored", answer},
		ackedAtStop:    {"answered after %s although its work was not done", answer},
		childStopped:   {"%s reached the child processes too, and unfinished work was answered", childStopped.advice},
		workerLost:     {"answered although its worker process had died", answer},
		errorSwallowed: {"answered as a success although %s", "after an error, roll back what marks the request as done, and report the failure"},
		redone:         {redone.reason, keyOfRequest},
		hangs:          {"the program runs but has answered no request for %s (--timeout)", ""},
		neverReady:     {"the restarted program has not listened within %s", ""},
	}[c]
	if !ok {
		return c
	}
	return c.with(words[0], words[1])
}
