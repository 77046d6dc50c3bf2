package blame

import (
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// Suppose that a worker removes a job from its queue, and then does the work. A crash anywhere between those two steps
// loses the job. Such a part of the path is a stretch. If a crash between two harmful ones is harmless, they lie in
// different stretches, and so show different defects, even if their causes read alike.

// crashPoint is a step of the path before which a crash has been tried.
type crashPoint struct {
	at      int
	outcome evidence.Outcome
}

func crashPoints(h *history.History, findings []evidence.Finding) (points []crashPoint) {
	for i, t := range h.Trials[:min(len(h.Trials), len(findings))] {
		if at := history.PlannedAt(h.Profile.One, t.Fault); t.Point > 0 && t.Struck() && at != none {
			points = append(points, crashPoint{at, findings[i].Outcome})
		}
	}
	return points
}

// stretch numbers the stretch in which the fault has struck, from 1. It returns 0 if a crash there has another outcome,
// as for an error that the program mishandles, or if the place is unknown.
func (q *inquiry) stretch() int {
	if q.trial.Fault.Messages > 1 || q.trial.Again != "" {
		return 0
	}
	if q.beforeTheFirstStep() {
		return 1
	}
	at, number, isExposed := q.struck(), 1, false
	if at == none {
		return 0
	}
	for _, p := range q.points {
		if q.Unit[p.at][0] == q.Unit[at][0] {
			isExposed = p.outcome == q.finding.Outcome
		} else if p.at < at && p.outcome == evidence.Once {
			number++
		}
	}
	if !isExposed {
		return 0
	}
	return number
}

// beforeTheFirstStep reports whether a crash has come while the program was getting the message.
func (q *inquiry) beforeTheFirstStep() bool {
	next, exact := q.trial.Next()
	return q.kind == fault.Kill && (q.trial.Fault.Halt.Fetching || exact && next.Arrives())
}

// earlyRemoval blames the request by which a worker has taken a job out of its queue before the work. That is the last
// step before which a crash is still harmless.
func (q *inquiry) earlyRemoval() (_ evidence.Blame, found bool) {
	p := &q.history.Profile
	if !p.Source.Jobs || !q.causeIs("never-returned", "acked-early") || q.trial.Overtook || q.stretch() < 2 {
		return evidence.Blame{}, false
	}
	struck, removal := q.struck(), none
	for _, point := range q.points {
		if point.at < struck && point.outcome == evidence.Once {
			removal = max(removal, point.at)
		}
	}
	if q.One[removal].Target != p.Jobs.Server {
		return evidence.Blame{}, false
	}
	b := between(step(q.Head(removal), evidence.RoleDone), evidence.GapFault, step(q.Head(struck), evidence.RoleNotReached))
	b.Suspects = b.Suspects[:1]
	return b, true
}
