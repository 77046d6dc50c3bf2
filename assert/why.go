package assert

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// fate returns why a message was not handled exactly once, as far as trial i is to blame, or nil.
func (v *view) fate(i int, m *history.Message) (c *cause, detail string) {
	t, times := &v.Trials[i], v.times[m.Number]
	switch {
	case m.Trial != i && times == 0:
		return erased, ""
	case slices.Contains(v.repeated[i], m):
		return v.whyRedone(uncommitted), strconv.Itoa(times)
	case m.Trial != i, v.gone[m] && times == 0: // only one of the two trials is to blame
		return nil, ""
	}
	if t.Stall != nil {
		if c, detail, unfinished := v.whyStalled(t); slices.Contains(unfinished, m.Number) {
			return c, detail
		}
	}
	return v.ownFate(m, times)
}

// ownFate is fate for a message that no other fault and no stall has touched.
func (v *view) ownFate(m *history.Message, times int) (c *cause, detail string) {
	t := &v.Trials[m.Trial]
	finished := times > 0 && v.Profile.Published(m, t, len(v.own[m.Trial]))
	switch needsAck := !v.Profile.Source.Commits || !finished; {
	case m.Overshot:
		return offsetTooHigh, ""
	case times-v.repeats[m] > 1:
		// A tolerated duplicate must not hide a lost event.
		if v.tolerates(t.Fault.Name, evidence.Duplicated) != "" {
			if c, detail = v.settledFate(m, times); c != nil && c != eventRepeated {
				return c, detail
			}
		}
		return v.whyRedone(redone), strconv.Itoa(times)
	case m.Owed > 0 && needsAck:
		return waiting, v.Profile.Source.Name
	}
	return v.settledFate(m, times)
}

// settledFate is fate for a message that has left the tested source.
func (v *view) settledFate(m *history.Message, times int) (c *cause, detail string) {
	own := v.own[m.Trial]
	missing, repeated := v.Profile.Events.Check(m)
	unmarked, _ := v.Profile.Unmarked.Compare(v.Trials[m.Trial].Unmarked, len(own))
	switch unfinished := times == 0 || missing != ""; {
	case m.Place.Returns, m.Place.Name != "" && unfinished:
		return waiting, m.Place.Name
	case times == 0:
		return v.whyLost(m)
	case missing != "":
		return eventLost, missing
	case unmarked != "" && m == own[0]: // the first message stands for the trial
		return eventLost, unmarked
	case repeated != "":
		return eventRepeated, repeated
	}
	return nil, ""
}

func (v *view) whyRedone(usual *cause) *cause {
	if v.Profile.Rhythm.TooLow {
		return offsetTooLow
	}
	return usual
}

func (v *view) whyLost(m *history.Message) (c *cause, detail string) {
	for _, p := range v.Profile.Events.Detours(m) {
		if p.Copy && !p.Read {
			return misrouted, p.To
		}
	}
	t, sub := &v.Trials[m.Trial], v.Profile.Subscription
	switch vanished := sub.Vanishes || sub.Transient && t.FaultKind().Hazard == fault.Broker; {
	case m.Ending == history.Dropped && vanished:
		return queueDeleted, ""
	case sub.AutoAck:
		return autoAck, ""
	case m.Ending == history.Unsubscribed:
		return unsubscribed, ""
	case m.Ending == history.Dropped:
		return expired, ""
	case m.Ending == history.PassedOver && t.Fault.NewGroup:
		return startsAtLatest, ""
	case m.Ending == history.PassedOver:
		return startsLater, ""
	case m.Ending == history.Rejected:
		return discarded, ""
	}
	return v.whyAcked(m), ""
}

// whyAcked returns why the program has acknowledged a lost message.
func (v *view) whyAcked(m *history.Message) *cause {
	switch kind := v.Trials[m.Trial].FaultKind(); {
	case m.Ending == history.AckedStopping && kind.Hazard == fault.Workers:
		return childStopped
	case m.Ending == history.AckedStopping:
		return ackedAtStop
	case m.Redelivered:
		return skipped
	case kind.AtWrites != nil && kind.Hazard == fault.Workers:
		return workerLost
	case kind.Hazard == fault.Errors:
		return errorSwallowed
	case v.Profile.Source.Commits && v.Profile.Rhythm.Timed:
		return timerCommit
	case v.Profile.Source.Commits:
		return committedEarly
	}
	return ackedEarly
}

// whyStalled returns why the program has not come to rest, and the numbers of the affected messages.
func (v *view) whyStalled(t *history.Trial) (c *cause, detail string, unfinished []string) {
	s := t.Stall
	switch waited := s.Waited.Round(time.Second).String(); {
	case s.CrashLoop != "":
		return crashLoop, s.CrashLoop, s.Owed
	case len(s.Circling) > 0:
		return circles, waited, s.Circling
	case s.Unsubscribed:
		return deaf, waited, s.Owed
	case len(s.Owed) == 0:
		return waiting, cmp.Or(s.WaitsIn, v.Profile.Source.Name), nil
	case t.FaultKind().AtWrites != nil && t.Struck():
		return unanswered, waited, s.Owed
	default:
		return hangs, waited, s.Owed
	}
}
