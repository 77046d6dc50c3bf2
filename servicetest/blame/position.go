package blame

import (
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/steps"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// This file finds the place of a fault in the path.

// struck returns the position of the moment that the fault has preceded, or none.
func (q *inquiry) struck() int {
	if !q.struckAtWork() {
		return none
	}
	next, exact := q.trial.Next()
	like := func(m moment.Moment) bool { return q.resembles(m, next) }
	if at := q.planned(); at != none {
		if !exact || like(q.One[at]) {
			return at
		}
	}
	if !q.isAmbiguous(next) {
		return q.Only(like)
	}
	if i := q.struckStep(); i >= 0 {
		return q.steps.Own[i].At
	}
	return none
}

// struckAtWork reports whether the fault has come while a handler was at work.
func (q *inquiry) struckAtWork() bool {
	switch {
	case !q.trial.Struck(), q.trial.Fault.Halt.Starting, q.kind.Spoils(), q.kind.WhenIdle:
		return false
	}
	next, exact := q.trial.Next()
	return !exact || !next.Arrives()
}

// isAmbiguous reports whether a struck moment may only look like one of the path. All transactions of SQLite look alike,
// including those that the path lacks, so only the first one of a message is certain.
func (q *inquiry) isAmbiguous(m moment.Moment) bool {
	if q.trial.Fault.Halt.Nth <= 1 && q.trial.Again == "" {
		return false
	}
	return m.Provisional || m.Commits() && !m.SQL
}

// resembles reports whether a moment of the path can be the struck one. In a life cycle, it must belong to the fault's message.
func (q *inquiry) resembles(m, struck moment.Moment) bool {
	if part := q.trial.Fault.Part; part != 0 && m.Part != part-1 {
		return false
	}
	sharesTransaction := q.kind == fault.Deadlock && q.trial.Fault.Messages > 1 // whose earlier changes the path lacks
	return units.Kind(m) == units.Kind(struck) && (m.Within == struck.Within || sharesTransaction)
}

// planned follows the path as the fault has followed its message.
func (q *inquiry) planned() int {
	f := q.trial.Fault
	if f.Messages > 1 { // the fault has counted the moments of all of them
		return none
	}
	if q.trial.Again != "" { // the last strike came during the recovery
		return none
	}
	at := history.PlannedAt(q.One, f)
	if at != none && f.Halt.After != "" {
		return q.neighbour(at, 1)
	}
	return at
}

// previous returns the step that had taken effect when the fault came. A held step may have been overtaken.
func (q *inquiry) previous(at int) int {
	switch {
	case q.family() == "acked-early":
		return q.ackBeside(at)
	case q.trial.Overtook:
		return q.overtaker(at)
	case q.causeIs("abandoned") && q.trial.Fault.Messages <= 1: // otherwise the last step may be that of another message
		return q.lastBeforeFault()
	}
	if before := q.neighbour(at, -1); before != none {
		return before
	}
	if q.One[at].Verb != moment.Publish {
		return none
	}
	// A client's own thread may send an event later than on the path.
	if last := q.lastBeforeFault(); q.finished(last) {
		return last
	}
	return none
}

// overtaker returns the step that has happened while the step at a position was held.
func (q *inquiry) overtaker(held int) int {
	if q.trial.StruckAfterAck() {
		return q.ackBeside(held)
	}
	return q.lastBeforeFault()
}

// ackBeside returns the ack of the message to which a position belongs, unless that is the position itself.
func (q *inquiry) ackBeside(at int) int {
	ack := q.ackOf(q.One[at].Part)
	if ack == at {
		return none
	}
	return ack
}

// ackOf returns the ack of a message of the life cycle, from 0. That of a job is its last request to the queue.
func (q *inquiry) ackOf(part int) int {
	if last := len(q.One) - 1; last >= 0 && q.One[last].Chore && q.One[last].Part == part {
		return last
	}
	return q.Only(func(m moment.Moment) bool { return m.Settles() && m.Part == part })
}

// lastBeforeFault returns the position of the step after which the fault has struck.
func (q *inquiry) lastBeforeFault() int {
	return q.Only(func(m moment.Moment) bool { return moment.General(m.Label()) == moment.General(q.trial.After) })
}

// neighbour returns the nearest lasting moment of the same handler or relay. direction is 1 or -1.
func (q *inquiry) neighbour(at, direction int) int {
	for i := at + direction; i >= 0 && i < len(q.One); i += direction {
		m := q.One[i]
		if m.Arrives() {
			break
		}
		if steps.Lasts(m) && m.Relayed == q.One[at].Relayed {
			return i
		}
	}
	return none
}
