package consumertest

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
)

// judge returns the finding of a trial, as of the latest look.
func (s *session) judge(t *trial) evidence.Finding {
	s.mu.Lock()
	defer s.mu.Unlock()
	f := evidence.Finding{Fault: t.Name, Where: t.where, Outcome: evidence.Once}
	if t.Halt != (labs.Strike{}) {
		f.How = cmp.Or(t.Halt.How, labs.HowKill)
	}
	optional := t.Halt.Acked && t.Halt.Before == moment.Any // a right program needs no write after its ack
	missed := f.How != "" && !t.struck()
	if missed && !optional {
		f.Outcome, f.Reason = evidence.NotReached, "the program did not come to this moment"
	}
	if t.stall != nil {
		s.blame(&f, t.stall.cause, t.stall.detail)
	}
	for _, m := range slices.Concat(t.erased, t.messages, t.repeated) {
		handled := evidence.Handled{ID: m.Envelope.MessageID, Times: s.seen.times[m.Number], Outcome: evidence.Once}
		if c, detail := s.fate(t, m); c != nil {
			handled.Outcome = c.outcome
			s.blame(&f, c, detail)
		}
		f.Messages = append(f.Messages, handled)
	}
	return f
}

// blame replaces a finding's cause with a worse cause.
func (s *session) blame(f *evidence.Finding, c *cause, detail string) {
	worse := *f
	worse.Outcome, worse.Cause, worse.Reason, worse.Advice = c.outcome, c.word, c.explain(detail), c.advice
	worse.Warning, worse.Tolerated = c == eventRepeated && s.scenario.Test.Probe != probeSent, ""
	if !worse.Warning && s.planned > 0 { // no failure is tolerated before the first fault
		worse.Tolerated = s.tolerates(&worse)
		worse.Warning = worse.Tolerated != ""
	}
	if gravity(&worse) > gravity(f) {
		*f = worse
	}
}

// gravity orders findings from harmless to worst.
func gravity(f *evidence.Finding) int {
	if f.Tolerated != "" {
		return 5 // between "not reached" and "inconclusive"
	}
	if f.Warning {
		return 1
	}
	order := []evidence.Outcome{evidence.Once, evidence.NotTried, evidence.NotReached, evidence.Inconclusive, evidence.Duplicated, evidence.Lost, evidence.Stuck}
	return 2 * slices.Index(order, f.Outcome)
}

// fate returns why a message was not handled exactly once, or nil.
func (s *session) fate(t *trial, m *message) (c *cause, detail string) {
	times := s.seen.times[m.Number]
	needsAck := !s.habits.offsets || !s.finished(m)
	switch {
	case m.trial != t && times == 0:
		return erased, ""
	case slices.Contains(t.repeated, m):
		return s.whyRedone(uncommitted), strconv.Itoa(times)
	case m.trial != t, m.erased && times == 0: // only one of the two trials is to blame
		return nil, ""
	case t.stall != nil && slices.Contains(t.stall.messages, m):
		return t.stall.cause, t.stall.detail
	case m.overshot:
		return offsetTooHigh, ""
	case times-m.repeats > 1:
		return s.duplicateFate(m, times)
	case m.owed > 0 && needsAck:
		return waiting, s.dest.Name()
	}
	return s.settledFate(m, times)
}

// duplicateFate is fate for a message with several rows. A tolerated duplicate must not hide a lost event.
func (s *session) duplicateFate(m *message, times int) (c *cause, detail string) {
	if s.tolerates(&evidence.Finding{Fault: m.trial.Name, Outcome: evidence.Duplicated}) != "" {
		if c, detail = s.settledFate(m, times); c != nil && c != eventRepeated {
			return c, detail
		}
	}
	return s.whyRedone(redone), strconv.Itoa(times)
}

// settledFate is fate for a message that has left the tested queue.
func (s *session) settledFate(m *message, times int) (c *cause, detail string) {
	t := m.trial
	queue, returns := s.whereabouts(m)
	missing, repeated := s.habits.events.check(m)
	unmarked, _ := s.habits.unmarked.compare(t.unmarked, len(t.messages))
	unfinished := times == 0 || missing != ""
	switch {
	case returns, queue != "" && unfinished:
		return waiting, queue
	case times == 0:
		return s.whyLost(m)
	case missing != "":
		return eventLost, missing
	case unmarked != "" && m == t.messages[0]: // the first message stands for the trial
		return eventLost, unmarked
	case repeated != "":
		return eventRepeated, repeated
	}
	return nil, ""
}

func (s *session) whyRedone(usual *cause) *cause {
	if s.habits.tooLow {
		return offsetTooLow
	}
	return usual
}

func (s *session) whyLost(m *message) (c *cause, detail string) {
	for _, p := range s.habits.events.detours(m) {
		if !p.read && bytes.Equal(p.Body, m.body) {
			return misrouted, p.To
		}
	}
	vanished := s.habits.Vanishes || s.habits.Transient && m.trial.Halt.How == labs.HowRestartBroker
	switch {
	case m.ending == dropped && vanished:
		return queueDeleted, ""
	case s.habits.Settled:
		return autoAck, ""
	case m.ending == dropped && s.habits.topic:
		return unsubscribed, ""
	case m.ending == dropped:
		return expired, ""
	case m.ending == passedOver && m.trial.NewGroup:
		return startsAtLatest, ""
	case m.ending == passedOver:
		return startsLater, ""
	case m.ending == rejected:
		return discarded, ""
	}
	return s.whyAcked(m), ""
}

// whyAcked returns why the program has acknowledged a lost message.
func (s *session) whyAcked(m *message) *cause {
	switch {
	case m.ending == ackedStopping && m.trial.Halt.How == labs.HowTermGroup:
		return childStopped
	case m.ending == ackedStopping:
		return ackedAtStop
	case m.redelivered:
		return skipped
	case m.trial.Halt.How == labs.HowKillWorker:
		return workerLost
	case m.trial.Halt.How == labs.HowFailWrite:
		return errorSwallowed
	case s.habits.offsets && s.habits.timed:
		return timerCommit
	case s.habits.offsets:
		return committedEarly
	}
	return ackedEarly
}

// giveUp ends a test that an obstacle has interrupted. Without a last look only a duplicate
// and a stuck program are certain.
func (s *session) giveUp(o obstacle) {
	for _, t := range s.trials {
		if t != s.current && t.finding.Outcome != "" {
			continue
		}
		t.finding = s.judge(t)
		certain := t.fails() && t.finding.Outcome != evidence.Lost
		if t.struck() && certain {
			continue
		}
		t.finding = evidence.Finding{Fault: t.Name, How: t.finding.How, Where: t.where, Outcome: evidence.Inconclusive, Reason: o.Error()}
	}
}
