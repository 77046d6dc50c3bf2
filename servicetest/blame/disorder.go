package blame

import (
	"slices"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/steps"
)

// disordered reports whether the order of a life cycle's messages has done the damage. The step at the fault would then
// be a wrong line.
func (q *inquiry) disordered() bool {
	return q.causeIs("erased", "out-of-order") && !slices.IsSorted(q.victim.Sequence)
}

// disorder blames an early message that has changed nothing, or a late one that has overwritten the end of its life
// cycle. Otherwise either handler may be at fault, and no step is blamed.
func (q *inquiry) disorder() evidence.Blame {
	if work, found := q.steps.PassedOver(); found && q.causeIs("out-of-order") {
		return alone(q.missing(work))
	}
	sequence := q.victim.Sequence
	late, end := sequence[len(sequence)-1], q.writeOf(slices.Max(sequence))
	undo := statement(q.writeOf(late), evidence.RoleUndid)
	if undo == nil {
		return evidence.Blame{}
	}
	if !q.causeIs("erased") && !q.writesAfter(end) { // nothing shows that the end was overwritten
		return evidence.Blame{}
	}
	b := between(statement(end, evidence.RoleWrote), evidence.GapLateMessage, undo)
	b.Suspects, b.Late = present(undo), late
	return b
}

// writeOf returns the position at which a message of the life cycle, from 1, changes the damaged data.
func (q *inquiry) writeOf(message int) int {
	return q.Only(func(m moment.Moment) bool { return m.Part == message-1 && q.damages(m) })
}

// writesAfter reports whether the subject has changed the damaged data again after the write that should have been the last.
func (q *inquiry) writesAfter(lastWrite int) bool {
	passed := false
	for _, s := range q.steps.Own {
		if s.Result != steps.Done || !slices.ContainsFunc(s.Moments, q.damages) {
			continue
		}
		if passed {
			return true
		}
		passed = s.At != none && slices.Contains(q.Unit[s.At], lastWrite)
	}
	return false
}
