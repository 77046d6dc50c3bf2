package verdict

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// whyStalled returns why the program has not come to rest in trial i, and the numbers of the
// affected messages.
func (v *view) whyStalled(i int) (c *cause, detail string, unfinished []string) {
	s := v.Trials[i].Stall
	if c, detail = v.whyTroubled(i); c != nil {
		return c, detail, s.Owed
	}
	switch waited, bad := s.Waited.Round(time.Second).String(), v.malformed(i); {
	case bad != nil && bad.Deliveries > 0 && v.Trials[i].FaultKind().Truncates:
		c, detail = whyPoisoned(s, bad, waited)
		return c, detail, append([]string{bad.Number}, s.Owed...)
	case v.Profile.Source.Jobs:
		c, detail = v.whyWorkerStalled(s)
		return c, detail, s.Owed
	}
	return v.whyConsumerStalled(i)
}

// whyConsumerStalled is whyStalled for a trial without a job queue and without a malformed message.
func (v *view) whyConsumerStalled(i int) (c *cause, detail string, unfinished []string) {
	s := v.Trials[i].Stall
	switch waited := s.Waited.Round(time.Second).String(); {
	case s.CrashLoop != "":
		return crashLoop, s.CrashLoop, s.Owed
	case s.Silent != "" && (len(s.Owed) > 0 || s.Failure != ""):
		return disconnected, s.Silent, s.Owed
	case s.Failure != "":
		return refusing, waited + ", the last with " + s.Failure, s.Owed
	case s.StaleTag():
		return staleTag, s.Complaint, s.Owed
	case s.Complaint != "" && len(s.Owed) > 0:
		return objected, s.Complaint, s.Owed
	case s.Unsubscribed && s.Restarted: // any repeated delivery has gone to an earlier instance
		return neverReady, waited, s.Owed
	case len(s.Circling) > 0:
		return circles, waited, s.Circling
	case s.Unsubscribed:
		return deaf, waited, s.Owed
	case len(s.Owed) == 0:
		return waiting, cmp.Or(s.WaitsIn, v.Profile.Source.Name), nil
	default:
		return v.whyOwed(i), waited, s.Owed
	}
}

// whyOwed returns the cause for a running program that has left messages unfinished.
func (v *view) whyOwed(i int) *cause {
	kept := func(m *history.Message) bool {
		return m.Work.Erred && m.Deliveries == 1 && slices.Contains(v.Trials[i].Stall.Owed, m.Number)
	}
	if slices.ContainsFunc(v.own[i], kept) {
		return unanswered
	}
	if t := &v.Trials[i]; t.Stall.EmptyHanded && t.Struck() && t.FaultKind().Hazard == fault.Connection {
		return hangs.with("the client has reconnected and subscribed again, but has taken none of the waiting messages for %s",
			"ask for messages again after a reconnect, or exit when the connection breaks")
	}
	return hangs
}

// malformed returns the truncated or poisoned message of a trial, or nil.
func (v *view) malformed(trial int) *history.Message {
	if i := slices.IndexFunc(v.own[trial], func(m *history.Message) bool { return m.Malformed }); i >= 0 {
		return v.own[trial][i]
	}
	return nil
}

func whyPoisoned(s *history.Stall, bad *history.Message, waited string) (c *cause, detail string) {
	others := slices.ContainsFunc(s.Owed, func(number string) bool { return number != bad.Number })
	switch {
	case s.CrashLoop != "":
		return poisonEnds, s.CrashLoop
	case bad.Deliveries >= history.ManyAttempts:
		return poisonCircles, strconv.Itoa(bad.Deliveries)
	case others, s.Unsubscribed:
		return poisonBlocks, waited
	case bad.Deliveries == 1 && len(s.Owed) > 0 && !bad.Requeued:
		return poisonKept, waited
	}
	return poisonRetried, waited
}
