package blame

import (
	"slices"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/steps"
	"github.com/mqlab/mqlab/servicetest/history"
)

// chooseSubject finds the message whose steps explain the finding. That is the harmed message, unless it belongs to an
// earlier trial and has no steps in this one.
func (q *inquiry) chooseSubject(harmed *history.Message) {
	run := q.experiment.Run(&q.history.Profile)
	if q.follow(run, harmed) {
		return
	}
	if harmed != nil && harmed.Trial == q.index {
		return
	}
	if q.follow(run, q.experiment.Sole()) {
		return
	}
	for _, m := range q.history.Messages {
		if m.Trial != q.index {
			continue
		}
		if q.follow(run, &m) && q.accountsForHarm() {
			return
		}
	}
	q.subject, q.steps = q.victim, steps.Comparison{}
}

// follow makes a message the subject, and reports whether its steps are known. m may be nil.
func (q *inquiry) follow(run steps.Run, m *history.Message) bool {
	if m == nil {
		return false
	}
	all := run.Compare(m.Number)
	q.subject, q.without = *m, q.rescuers(all)
	q.steps = all.Without(q.without)
	if q.mayHaveBorrowedEvent() {
		q.steps.Own = nil
	}
	return q.steps.Own != nil
}

// rescuers returns the instances whose steps would contradict the finding. To go on with the test, mqlab restarts a
// stuck program, which may then finish the message.
func (q *inquiry) rescuers(c steps.Comparison) (instances []int) {
	if q.outcomeIs(evidence.Stuck) && slices.ContainsFunc(c.Redelivery(), steps.Action.Settles) {
		instances = append(instances, c.Own[len(c.Own)-1].Instance())
	}
	if stall := q.trial.Stall; stall != nil && stall.Unanswered {
		call, _ := q.trial.Next()
		for _, s := range c.Own {
			if s.Instance() != call.Instance {
				instances = append(instances, s.Instance())
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(instances)))
}

// mayHaveBorrowedEvent reports whether the subject's steps show an event that the finding misses. Amid several
// messages, an event without a number may have been taken for that of another message.
func (q *inquiry) mayHaveBorrowedEvent() bool {
	if !q.causeIs("event-lost") {
		return false
	}
	if guessed := len(q.history.Profile.Unmarked) > 0 && q.trial.Fault.Messages > 1; !guessed {
		return false
	}
	return !slices.ContainsFunc(q.steps.Missing(), steps.Action.AtBroker)
}

// accountsForHarm reports whether the subject's steps account for harm that belongs to no message of the fault.
func (q *inquiry) accountsForHarm() bool {
	switch {
	case q.victim.ID != "": // an earlier message is gone
		return q.struckAtSubject()
	case q.outcomeIs(evidence.Duplicated):
		return slices.ContainsFunc(q.steps.Repeated(), q.mayDamage)
	}
	return slices.ContainsFunc(q.steps.Missing(), q.mayDamage)
}

// amidOthers reports whether the fault has struck at the work for another message than the subject.
func (q *inquiry) amidOthers() bool {
	if q.struckAtSubject() {
		return false
	}
	return q.trial.Fault.Messages > 1 || q.kind.Doubles
}

// struckAtSubject reports whether the moment that the fault has preceded belongs to the subject.
func (q *inquiry) struckAtSubject() bool {
	if q.struckStep() >= 0 {
		return true
	}
	next, _ := q.trial.Next()
	named := slices.Concat(next.Numbers, next.About)
	if len(named) > 1 && writesFile(next) { // the file has the earlier messages too
		return false
	}
	return slices.Contains(named, q.subject.Number)
}

func writesFile(m moment.Moment) bool {
	switch m.Verb {
	case moment.Send, moment.Publish:
		return false
	}
	return m.Works()
}

// struckStep returns the index of the subject's step that the fault has preceded, or -1.
func (q *inquiry) struckStep() int {
	return slices.IndexFunc(q.steps.Own, func(s steps.Action) bool { return s.Struck })
}

// comesLater reports whether the subject was delivered once more when its fault was over.
func (q *inquiry) comesLater() bool {
	if q.subject.Trial != q.index || q.outcomeIs(evidence.Stuck) {
		return false
	}
	arrivals := slices.DeleteFunc(slices.Clone(q.steps.Own), func(s steps.Action) bool { return !s.Arrives() })
	return q.subject.Deliveries > len(arrivals)
}

// describeSubject returns nil if the subject's steps are unknown.
func (q *inquiry) describeSubject() *evidence.Subject {
	if q.steps.Own == nil {
		return nil
	}
	s := &evidence.Subject{Number: q.subject.Number, Without: q.without, ComesLater: q.comesLater()}
	if !q.trial.Overtook || q.amidOthers() {
		return s
	}
	if at := q.struck(); at != none {
		s.Stalled = &at
	}
	return s
}
