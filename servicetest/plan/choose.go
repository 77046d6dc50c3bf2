package plan

import (
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// This part of the package picks the points of a line at which a fault is worth trying. A point is the position of a step.

func where(steps moment.Line, is func(moment.Moment) bool) (points []int) {
	for i, m := range steps {
		if is(m) {
			points = append(points, i)
		}
	}
	return points
}

// lastIndex returns the last step that a function accepts, or -1.
func lastIndex(steps moment.Line, is func(moment.Moment) bool) int {
	for i, m := range slices.Backward(steps) {
		if is(m) {
			return i
		}
	}
	return -1
}

// firstOfEach returns the first wanted step for each key.
func firstOfEach(steps moment.Line, wanted func(moment.Moment) bool, key func(moment.Moment) string) (points []int) {
	seen := map[string]bool{}
	for _, i := range where(steps, wanted) {
		if k := key(steps[i]); !seen[k] {
			points, seen[k] = append(points, i), true
		}
	}
	return points
}

// ChangesWork reports whether a moment is a change other than the bookkeeping of a job queue.
func ChangesWork(p *history.Profile, m moment.Moment) bool { return m.Changes() && !p.Bookkeeping(m) }

func worksBeyondChores(m moment.Moment) bool { return m.Works() && !m.Chore }

// forEachMessage reports whether each message causes a moment. times counts the like moments for a batch.
func forEachMessage(m moment.Moment, times int) bool { return !m.Polled && times >= timing.Several }

// Counted returns the moments of a line at which a kind can strike.
func Counted(l moment.Line, kind *fault.Kind) (steps moment.Line) {
	for _, m := range l {
		if step, possible := kind.Counts(m); possible {
			steps = append(steps, step)
		}
	}
	return steps
}

// OwnWork returns the line of a single message without the bookkeeping of a job queue.
func OwnWork(p *history.Profile) moment.Line {
	return slices.DeleteFunc(slices.Clone(p.One), p.Bookkeeping)
}

// EndOfWork returns the position of the handler's last change in a line, or -1.
func EndOfWork(p *history.Profile, l moment.Line) int {
	return lastIndex(l, func(m moment.Moment) bool { return ChangesWork(p, m) })
}
