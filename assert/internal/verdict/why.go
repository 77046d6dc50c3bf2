package verdict

import (
	"slices"
	"strconv"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// fate returns why a message was not handled exactly once, as far as trial i is to blame, or nil.
func (v *view) fate(i int, m *history.Message) (c *cause, detail string) {
	if c, detail = v.fateInProbe(i, m); c != nil && v.listsEvents() && c.outcome == evidence.Duplicated && c != eventRepeated {
		return eventListedTwice, ""
	}
	if part := v.Trials[i].Fault.Part - 2; part >= 0 && part < len(v.Profile.Next) && v.Profile.Next[part].Request {
		c = forRequests(c)
	}
	return v.withState(i, m, v.worded(c), detail)
}

func (v *view) fateInProbe(i int, m *history.Message) (c *cause, detail string) {
	t, times := &v.Trials[i], v.times[m.Number]
	switch {
	case m.Trial != i && times == 0:
		return erased, ""
	case slices.Contains(v.repeated[i], m):
		return v.whyRedone(t, m, uncommitted)
	case m.Trial != i, v.gone[m] && times == 0: // only one of the two trials is to blame
		return nil, ""
	}
	if t.Stall != nil {
		if c, detail, unfinished := v.whyStalled(i); slices.Contains(unfinished, m.Number) {
			return c, detail
		}
	}
	if to := v.mayBeGhost(m); to != "" && v.void(m) {
		return maybeGhost, to
	}
	if v.setAside(m) || v.void(m) {
		return nil, ""
	}
	c, detail = v.ownFate(m, times)
	if later := v.overtaken[m.Number]; later != nil && (c == nil || c == eventRepeated) {
		return whyReordered(m), later.ID
	}
	return c, detail
}

func whyReordered(m *history.Message) *cause {
	if m.Deliveries > 1 && m.Work.Erred {
		return reorderedByRetry
	}
	return reordered
}

// setAside reports whether a message is rightly missing: it is malformed, or the program has
// dead-lettered it after an error or a conflict with another instance.
func (v *view) setAside(m *history.Message) bool {
	t := &v.Trials[m.Trial]
	missing, _ := v.checkEvents(m)
	troubled := m.Work.Erred || m.Work.Late || t.Overlapped || t.Held > 0 || t.Stalled > 0 ||
		v.crashedTwice(t) || t.FaultKind().Hazard == fault.Order
	unfinished := v.times[m.Number] == 0 || v.times[m.Number] == 1 && missing != ""
	return m.Malformed || troubled && unfinished && m.Place.Name != "" && !m.Place.Returns
}

// ownFate is fate for a message that no other fault and no stall has touched.
func (v *view) ownFate(m *history.Message, times int) (c *cause, detail string) {
	t := &v.Trials[m.Trial]
	finished := times > 0 && (t.Experiment != nil || v.Profile.Published(m, t, len(v.due(m.Trial))))
	switch needsAck := !v.Profile.Source.Commits || !finished; {
	case m.Overshot:
		return offsetTooHigh, ""
	case v.overTheLimit(m, times):
		return deliveryLimit, strconv.Itoa(v.Profile.Subscription.DropsAfter)
	case times-v.repeats[m] > 1:
		// A tolerated duplicate must not hide a lost event.
		if v.listsEvents() || v.tolerates(t.Fault.Name, evidence.Duplicated) != "" {
			if c, detail = v.settledFate(m, times); c != nil && c != eventRepeated {
				return c, detail
			}
		}
		return v.whyRedone(t, m, redone)
	case m.Owed > 0 && needsAck, m.Call.Attempts > 0 && !m.Call.Answered && !m.Optional:
		return waiting, v.Profile.Source.Name
	}
	return v.settledFate(m, times)
}

// overTheLimit reports whether RabbitMQ 4 has dropped an unfinished message, or would have. The verdict must not
// depend on the version of the test's broker.
func (v *view) overTheLimit(m *history.Message, times int) bool {
	limit := v.Profile.Subscription.DropsAfter
	dropped := m.Returns == limit && m.Ending == history.Dropped && times == 0
	return limit > 0 && (dropped || m.Returns > limit && !v.doneAtTheStrike(m))
}

// doneAtTheStrike reports whether the first look after a fault has shown a message.
func (v *view) doneAtTheStrike(m *history.Message) bool {
	t := &v.Trials[m.Trial]
	looks := min(len(v.Looks), t.Span.LooksBefore+len(v.Setup.Probes))
	return t.FaultKind().Hazard == fault.Crash && v.CountsAfter(looks, v.probe)[m.Number] > 0
}

// settledFate is fate for a message that has left the tested source.
func (v *view) settledFate(m *history.Message, times int) (c *cause, detail string) {
	own := v.due(m.Trial)
	missing, repeated := v.checkEvents(m)
	unmarked, _ := v.Profile.Unmarked.Compare(v.Trials[m.Trial].Unmarked, len(own))
	switch unfinished := times == 0 || missing != ""; {
	case v.Profile.Source.Jobs && times == 0:
		return v.whyMissing(m)
	case m.Place.Returns:
		return waiting, m.Place.Name
	case m.Place.Name != "" && unfinished:
		return whyParked(v.Trials[m.Trial].FaultKind(), m.Place.Name)
	case times == 0:
		return v.whyMissing(m)
	case missing != "":
		if c, detail = v.whyDisordered(m); c != nil && c != undone {
			return c.with("%s", c.advice), c.explain(detail) + ": an event to " + missing + " is missing"
		}
		return v.whyUnpublished(m, v.firstMissing(m, missing))
	case unmarked != "" && m == v.eventless(m.Trial, own):
		return v.whyUnpublished(m, unmarked)
	case repeated != "":
		return eventRepeated, repeated
	}
	return nil, ""
}

// whyParked returns the cause for a message that was set aside although it had met no error.
func whyParked(kind *fault.Kind, place string) (c *cause, detail string) {
	switch {
	case kind == fault.AlwaysFail:
		return lostWithPoison, "set aside in " + place
	case kind.Error != "":
		return deadAfterError, place
	}
	return waiting, place
}

// whyMissing returns why the probe does not show a message.
func (v *view) whyMissing(m *history.Message) (c *cause, detail string) {
	if c, detail = v.whyDisordered(m); c != nil && !v.listsEvents() {
		return c, detail
	}
	switch rows, _ := v.traces(m); {
	case v.listsEvents() && rows && m.Call.Attempts > 0:
		return v.whyEventless(m, "")
	case v.listsEvents() && rows:
		return eventUnlisted, ""
	case v.listsEvents(): // the other probes report the loss
		return nil, ""
	case m.Call.Attempts > 0:
		return v.whyRowless(m)
	case v.Profile.Source.Jobs:
		return v.whyJobLost(m)
	}
	return v.whyLost(m)
}

// whyRedone returns why the fault of a trial has duplicated a message.
func (v *view) whyRedone(t *history.Trial, m *history.Message, usual *cause) (c *cause, detail string) {
	times := strconv.Itoa(v.times[m.Number])
	sentAgain, post, repeat := v.repeatedPost(m, func(p history.Post) bool { return v.isWork(t, m, p) })
	switch {
	case v.Profile.Rhythm.TooLow:
		return offsetTooLow, times
	case arrivals(m) > 1 && deletedMarker(v.Profile.One) != "":
		return markerDeleted, deletedMarker(v.Profile.One) + ", so the first message was not recognized when it came again, and was handled " + times
	case m.Renamed:
		return renamed, times
	case v.altered(m) != "":
		return republished, v.altered(m) + " with another ID or time in its body, and was handled " + times
	case post.Line != "":
		return orRace(sentAgain, t, m, post), post.Line + " " + repeat
	case t.Held > 0:
		return overran, terse(t.Held) + ", and it was handled " + times
	case m.Work.Raced:
		return raced, times
	case t.FaultKind() == fault.Copy && m.Call.Attempts > 1:
		return copied, times
	case v.Profile.Source.Jobs && t.FaultKind() == fault.LoseConfirm: // a second copy may have come during the first
		return usual, times
	case arrivals(m) == 1 && m.Work.Erred:
		return retried, "handled " + times + " times after " + t.FaultKind().Error
	case arrivals(m) == 1:
		return multiplied, "in the probe " + times + " times" + occasion(t)
	}
	return v.refined(usual, t, m), times
}

// isWork reports whether a call is the work that the view counts.
func (v *view) isWork(t *history.Trial, m *history.Message, p history.Post) bool {
	if t.Experiment != nil && differsOnlyAt(m, p.Server) {
		return true
	}
	return p.Probed != v.Setup.Probes[v.probe].Indirect
}

// orRace returns the cause of a repeated call or mail. If two instances have made it side by side, and no fault has
// taken the message away from either, the program needs a lock rather than a key. If the call already has a key, that
// key only has to stay the same.
func orRace(repeated *cause, t *history.Trial, m *history.Message, post history.Post) *cause {
	sideBySide := m.Work.Raced && (t.FaultKind() == fault.Pause || t.FaultKind() == fault.Twin)
	if sideBySide && post.Key == 0 {
		return raced.with("two running instances have both worked on it, and %s", raced.advice)
	}
	return repeated
}

// refined adds what the evidence says about the second copy of a message.
func (v *view) refined(usual *cause, t *history.Trial, m *history.Message) *cause {
	switch {
	case m.LeftBehind:
		return usual.with("a transaction committed its event with the offsets of other partitions only, so it was handled %s times",
			"add the offset of each partition of the batch to the transaction")
	case v.Profile.Source.Jobs && t.FaultKind().Hazard == fault.Resend:
		return usual.with("added twice, as two separate jobs, and handled %s times",
			"recognize a duplicate by a key in the job's arguments, because a queue gives each copy its own ID")
	}
	return usual
}

// occasion describes the fault of a trial at the end of a sentence, or returns "".
func occasion(t *history.Trial) string {
	switch gap := gapOf(t); {
	case t.Overlapped:
		return " after two instances have run at once"
	case t.FaultKind().Error != "":
		return " after " + t.FaultKind().Error
	case gap != "" && t.Fault.Messages <= 1: // otherwise the gap may be that of another message
		return " after a fault " + gap
	}
	return ""
}

// gapOf returns the two moments between which the last strike of a trial came, or "".
func gapOf(t *history.Trial) string {
	switch next, exact := t.Next(); {
	case !exact, t.After == "", next.Arrives():
		return ""
	case next.Settles():
		return "between " + t.After + " and the " + next.Verb
	case next.Verb == moment.Send, next.Commits():
		return "between " + t.After + " and " + next.Label()
	default:
		return "between " + t.After + " and " + next.String()
	}
}

// altered returns a destination from which the program has read a repeated event that differed from the first, or "".
func (v *view) altered(m *history.Message) string {
	usual := func(p history.Publication) bool { return p.Altered }
	if len(v.own[0]) > 0 && slices.ContainsFunc(v.own[0][0].Published, usual) {
		return ""
	}
	for _, p := range m.Published {
		if p.Altered && p.Read {
			return p.To
		}
	}
	return ""
}
