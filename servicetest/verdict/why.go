package verdict

import (
	"slices"
	"strconv"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// diagnose returns why a message was not handled exactly once, as far as the trial is to blame, or nil.
func (v *view) diagnose(m *history.Message) *diagnosis {
	d := v.whyNotOnce(m)
	if d == nil {
		return v.withState(m, nil)
	}
	duplicated := d.harmful() && d.leadsTo(evidence.Duplicated)
	if duplicated && v.listsEvents() {
		return eventListedTwice.plain()
	}
	if v.aimsAtLaterRequest(v.trial) {
		d.cause = forRequests(d.cause)
	}
	return v.withState(m, v.worded(d))
}

// aimsAtLaterRequest reports whether a fault is aimed at a later part of a life cycle, and that part is a request.
func (v *view) aimsAtLaterRequest(t *history.Trial) bool {
	next := t.Fault.Part - 2 // the parts count from 1, and Next begins with the second
	if next < 0 {
		return false
	}
	return next < len(v.Profile.Next) && v.Profile.Next[next].Request
}

// whyNotOnce is diagnose without the differences in the stores.
func (v *view) whyNotOnce(m *history.Message) *diagnosis {
	t := v.trial
	if v.isEarlier(m) && v.absent(m) {
		return erased.plain()
	}
	if v.isEarlier(m) {
		return v.whyRedone(t, m, uncommitted)
	}
	if t.Stall != nil {
		if d, unfinished := v.whyStalled(); slices.Contains(unfinished, m.Number) {
			return d
		}
	}
	if v.nackedToTheLimit(m) {
		return nackCircles.detailed(strconv.Itoa(m.Deliveries))
	}
	if v.rightlyMissing(m) {
		return nil
	}
	d := v.whyHarmed(m)
	if later := v.overtaken[m.Number]; later != nil && !d.harmful() {
		return whyReordered(m).detailed(later.ID)
	}
	return d
}

func whyReordered(m *history.Message) *cause {
	if m.Deliveries > 1 && m.Work.Erred {
		return reorderedByRetry
	}
	return reordered
}

// whyHarmed is whyNotOnce for a message that no stall has touched.
func (v *view) whyHarmed(m *history.Message) *diagnosis {
	switch {
	case m.Uncommitted.Step != "":
		return neverCommitted.quoting(m.Uncommitted.Step)
	case m.Unacked != "":
		return neverAcknowledged.detailed(m.Unacked)
	case m.Overshot:
		return offsetTooHigh.plain()
	case v.overTheLimit(m) && m.Nacked:
		return limitAfterNacks.detailed(strconv.Itoa(v.Profile.Subscription.DropsAfter))
	case v.overTheLimit(m):
		return deliveryLimit.detailed(strconv.Itoa(v.Profile.Subscription.DropsAfter))
	case v.times[m.Number] > 1:
		return v.whyDuplicated(m)
	case v.keepsComingBack(m):
		return finishedJobCircles.detailed(strconv.Itoa(m.Recognized()))
	case v.stillOwed(m):
		return waiting.detailed(v.Profile.Source.Name)
	}
	return v.whyIncomplete(m)
}

// whyDuplicated prefers a loss to a duplicate that does not count. Otherwise a tolerated duplicate would hide a lost event.
func (v *view) whyDuplicated(m *history.Message) *diagnosis {
	t := v.trial
	if v.listsEvents() || v.toleratesIn(nil, evidence.Duplicated) != "" {
		if d := v.whyIncomplete(m); d.harmful() {
			return d
		}
	}
	return v.whyRedone(t, m, redone)
}

// whyIncomplete is whyHarmed for a message that has left the tested source.
func (v *view) whyIncomplete(m *history.Message) *diagnosis {
	missing, repeated := v.checkEvents(m)
	unfinished := v.absent(m) || missing != ""
	switch {
	case v.Profile.Source.Jobs && v.absent(m):
		return v.whyMissing(m)
	case m.Place.Returns:
		return waiting.detailed(m.Place.Name)
	case isMoved(m) && unfinished:
		return whyParked(v.trial.FaultKind(), m.Place.Name)
	case v.absent(m):
		return v.whyMissing(m)
	case missing != "":
		return v.whyEventMissing(m, missing)
	}
	if repeated != "" {
		return eventRepeated.forEvent(repeated)
	}
	return nil
}

// whyParked returns the diagnosis of a message that was set aside although it had met no error.
func whyParked(kind *fault.Kind, place string) *diagnosis {
	switch {
	case kind == fault.AlwaysFail:
		return lostWithPoison.kept().detailed("set aside in " + place)
	case kind.Error != "":
		return deadAfterError.detailed(place)
	}
	return waiting.detailed(place)
}

// whyMissing returns why a message lacks its work.
func (v *view) whyMissing(m *history.Message) *diagnosis {
	if v.listsEvents() {
		return v.whyUnlisted(m)
	}
	if d := v.whyDisordered(m); d != nil {
		return d
	}
	switch {
	case isRequest(m):
		return v.whyRowless(m)
	case v.Profile.Source.Jobs:
		return v.whyJobLost(m)
	}
	return v.whyLost(m)
}

// whyUnlisted is whyMissing for a probe that lists events.
func (v *view) whyUnlisted(m *history.Message) *diagnosis {
	if !v.hasRow(m) { // the other probes report the loss
		return nil
	}
	if isRequest(m) {
		return v.whyEventless(m, "")
	}
	return eventUnlisted.plain()
}
