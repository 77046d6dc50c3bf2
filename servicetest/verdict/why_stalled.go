package verdict

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/mqlab/mqlab/observe/steps"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// whyStalled returns why the program has not come to rest, and the numbers of the
// affected messages.
func (v *view) whyStalled() (_ *diagnosis, unfinished []string) {
	s := v.trial.Stall
	if d := v.whyTroubled(); d != nil {
		return d, s.Owed
	}
	if bad := v.truncated(); bad != nil && bad.Deliveries > 0 {
		return whyPoisoned(s, bad), append([]string{bad.Number}, s.Owed...)
	}
	if c := v.whyRefusedAgain(); c != nil {
		return c.detailed(waitedFor(s)), s.Circling
	}
	if refusesJobs := s.Failure != ""; v.Profile.Source.Jobs && !refusesJobs {
		return v.whyWorkerStalled(s), s.Owed
	}
	d := v.whyConsumerStalled()
	if d.is(circles) {
		return d, s.Circling
	}
	return d, s.Owed
}

// whyRefusedAgain is for a running program that keeps getting a message for which it had stored something before the fault.
// It returns nil for any other stall.
func (v *view) whyRefusedAgain() *cause {
	s := v.trial.Stall
	if s.CrashLoop != "" || s.Unsubscribed || s.Complaint != "" || len(s.Circling) == 0 {
		return nil
	}
	got := v.run().Compare(s.Circling[0])
	beforeFault := steps.Comparison{Path: got.Path, Own: got.Finished()}
	switch {
	case !storedBeforeFault(got):
		return nil
	case beforeFault.Missing() == nil:
		return circlesAsDuplicate
	case got.Missing() != nil:
		return circlesHalfDone
	}
	return nil
}

// truncated returns the message that the fault of a trial has truncated, or nil.
func (v *view) truncated() *history.Message {
	if !v.trial.FaultKind().Truncates {
		return nil
	}
	return v.malformed()
}

func waitedFor(s *history.Stall) string { return s.Waited.Round(time.Second).String() }

// whyConsumerStalled is whyStalled for a trial without a job queue and without a malformed message.
func (v *view) whyConsumerStalled() *diagnosis {
	s := v.trial.Stall
	owes := len(s.Owed) > 0
	switch waited := waitedFor(s); {
	case s.CrashLoop != "":
		return crashLoop.quoting(s.CrashLoop)
	case s.Silent != "" && (owes || s.Failure != ""):
		return disconnected.quoting(s.Silent)
	case s.Failure != "":
		return refusing.detailed(waited + ", the last with " + s.Failure).quotes(s.Failure)
	case s.StaleTag():
		return staleTag.quoting(s.Complaint)
	case s.Complaint != "" && owes:
		return objected.quoting(s.Complaint)
	case s.Unsubscribed && s.Restarted: // any repeated delivery has gone to an earlier instance
		return neverReady.detailed(waited)
	case len(s.Circling) > 0:
		return circles.detailed(waited)
	case s.Unsubscribed:
		return deaf.detailed(waited)
	case !owes:
		return waiting.detailed(cmp.Or(s.WaitsIn, v.Profile.Source.Name))
	default:
		return v.whyOwed().detailed(waited)
	}
}

// whyOwed returns the cause for a running program that has left messages unfinished.
func (v *view) whyOwed() *cause {
	t := v.trial
	for _, m := range v.own {
		failedOnce := m.Work.Erred && m.Deliveries == 1
		if failedOnce && slices.Contains(t.Stall.Owed, m.Number) {
			return unanswered
		}
	}
	wasCut := t.Struck() && t.FaultKind().Hazard == fault.Connection
	if wasCut && t.Stall.EmptyHanded {
		return hangs.with("the client has reconnected and subscribed again, but has taken none of the waiting messages for %s",
			"ask for messages again after a reconnect, or exit when the connection breaks")
	}
	return hangs
}

func whyPoisoned(s *history.Stall, bad *history.Message) *diagnosis {
	switch {
	case s.CrashLoop != "":
		return poisonEnds.quoting(s.CrashLoop)
	case bad.Deliveries >= history.ManyAttempts:
		return poisonCircles.detailed(strconv.Itoa(bad.Deliveries))
	case owesOthers(s, bad), s.Unsubscribed:
		return poisonBlocks.detailed(waitedFor(s))
	case bad.Deliveries != 1, bad.Requeued, len(s.Owed) == 0:
		return poisonRetried.detailed(waitedFor(s))
	}
	return poisonKept.detailed(waitedFor(s))
}

// owesOthers reports whether a stalled program owes other messages than a malformed one, which may be nil.
func owesOthers(s *history.Stall, bad *history.Message) bool {
	if bad == nil {
		return len(s.Owed) > 0
	}
	return slices.ContainsFunc(s.Owed, func(number string) bool { return number != bad.Number })
}
