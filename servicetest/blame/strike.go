package blame

import (
	"slices"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/steps"
	"github.com/mqlab/mqlab/scenario/fault"
)

// strike blames the steps around the place of the fault.
func (q *inquiry) strike() evidence.Blame {
	switch at := q.Head(q.struck()); {
	case at == none:
		return q.strikeOffThePath()
	case q.amidOthers():
		return q.interruption()
	case q.kind.Error == "":
		return q.stop(at)
	case q.kind.Survivable:
		return between(q.done(at), evidence.GapError, nil)
	default:
		return q.failure(at)
	}
}

// strikeOffThePath is strike for a fault whose place the path lacks.
func (q *inquiry) strikeOffThePath() evidence.Blame {
	if q.trial.Again != "" { // the second crash has struck code that only recovers
		return evidence.Blame{}
	}
	return q.interruption()
}

// stop is strike for a fault without an error, such as a crash.
func (q *inquiry) stop(at int) evidence.Blame {
	next, role := at, evidence.RoleNext
	if !steps.Lasts(q.One[at]) {
		next = q.neighbour(at, 1)
	}
	if q.kind.Hazard == fault.Crash {
		role = evidence.RoleNotReached
	}
	b := between(q.done(q.previous(at)), evidence.GapFault, step(next, role))
	switch {
	case b.Suspects == nil, b.Before == nil && q.outcomeIs(evidence.Duplicated): // a duplicate needs a step that was done
		return evidence.Blame{}
	case q.trial.Stalled > 0: // the code that has given up on the write is to blame, and not the usual ack after it
		slices.Reverse(b.Suspects)
	case b.Before == nil: // nothing had happened yet that could be at fault
		b.Suspects = nil
	case q.One[b.Before.At].Chore: // the work is not to blame for the early ack of a job queue's library
		b.Suspects = b.Suspects[:1]
	}
	return b
}

// failure is strike for a step that has failed in a program that lives on.
func (q *inquiry) failure(at int) evidence.Blame {
	failed := q.operation(at, evidence.RoleFailed)
	// If the program has mishandled the error, the previous step has no part in the defect.
	mishandled := between(nil, evidence.GapFailure, failed)
	if onward := q.onward(at); onward != none && q.outcomeIs(evidence.Lost) {
		mishandled.Others = present(step(onward, evidence.RoleDoneAnyway))
		return mishandled
	}
	if q.outcomeIs(evidence.Stuck) || q.family() == "error-swallowed" {
		return mishandled
	}
	return between(q.done(q.previous(at)), evidence.GapFailure, failed)
}

// onward returns the later step of the path with which the program has gone on after an error, or none.
func (q *inquiry) onward(failed int) int {
	for _, s := range q.steps.Own {
		switch {
		case !s.AfterFault, s.Struck, s.Result != steps.Done:
			continue
		case s.Arrives(), s.At <= slices.Max(q.Unit[failed]): // the program has tried again
			return none
		}
		return q.Head(s.At)
	}
	return none
}

// interruption is strike for a message that has met the fault of another message. The gap follows its own last step.
func (q *inquiry) interruption() evidence.Blame {
	done := slices.DeleteFunc(q.steps.Finished(), func(s steps.Action) bool { return s.At == none })
	if len(done) == 0 {
		return evidence.Blame{}
	}
	next := slices.IndexFunc(q.steps.Path, func(p steps.Action) bool { return !p.Arrives() && !q.finished(p.At) })
	if next < 0 { // the fault has not interrupted this message
		return evidence.Blame{}
	}
	last := done[len(done)-1]
	if ack := slices.IndexFunc(done, steps.Action.Settles); ack >= 0 {
		last = done[ack]
	}
	return between(q.done(q.Head(last.At)), evidence.GapFault, step(q.Head(q.steps.Path[next].At), evidence.RoleNotReached))
}

// finished reports whether the subject had finished a step of the path before the fault.
func (q *inquiry) finished(at int) bool {
	return slices.ContainsFunc(q.steps.Finished(), func(s steps.Action) bool { return s.At == at })
}
