package plan

import (
	"slices"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// Errors returns the faults in which a write or a request fails.
func Errors(p *history.Profile, c history.Choice) (faults []Fault, skipped int) {
	steps := counted(ownWork(p), fault.FailWrite)
	if c.FailWrites {
		faults, skipped = AtWrites(p, c, fault.FailWrite)
	} else {
		var points []int
		points, skipped = limit(c, fallible(p), timing.MostPoints)
		faults = atEach(c, failing(fault.FailWrite, 0), steps, points)
	}
	if last := lastCommit(steps); last >= 0 {
		faults = append(faults, errorAmidSix(p, steps[last]))
	}
	faults = append(faults, errorsInTheQueue(p)...)
	for _, kind := range []*fault.Kind{fault.LoseAnswer, fault.Unavailable} {
		steps := counted(ownWork(p), kind)
		points, more := limit(c, decisive(steps), timing.MostPoints)
		faults, skipped = append(faults, atEach(c, failing(kind, 0), steps, points)...), skipped+more
	}
	return faults, skipped
}

// fallible returns the writes that get an error: each distinct statement of the work, because a handler may
// swallow the error of any of them. A query belongs to the work if it mentions the message or comes before the
// ack. In SQLite, the first page of a transaction stands for its statements.
func fallible(p *history.Profile) (points []int) {
	writes := slices.DeleteFunc(ownWork(p), func(m moment.Moment) bool { return m.Thread == 0 })
	isNew, begun, last := newKinds(), false, lastCommit(counted(writes, fault.FailWrite))
	for i, m := range writes {
		switch {
		case m.Provisional:
			if !begun {
				points = append(points, i)
			}
			begun = true
		case m.Changes() && !m.Rest && isNew(m), asks(m) && isNew(m), i == last:
			points, begun = append(points, i), begun && !m.Commits()
		}
	}
	return points
}

// asks reports whether the handler needs the answer to a request that changes nothing.
func asks(m moment.Moment) bool {
	return m.Reads && !m.Log && !m.Commits() && (!m.Upkeep || m.LogsIn()) && (m.Numbers != nil || !m.Late)
}

// lastCommit returns the last step that makes work last, or -1.
func lastCommit(steps moment.Line) int {
	last := -1
	for i, m := range steps {
		if m.Commits() && !m.Reads || m.Changes() && !m.Rest && (last < 0 || !steps[last].Commits()) {
			last = i
		}
	}
	return last
}

// errorAmidSix fails a write in the middle of a batch.
func errorAmidSix(p *history.Profile, write moment.Moment) Fault {
	f, many := failing(fault.FailWrite, timing.Several), counted(p.Many, fault.FailWrite)
	place := moment.Place{Pattern: write.Aim()}
	place.Nth = max(1, place.Count(many, len(many)-1).Nth/2)
	f.Name, f.Halt.Moment = "error amid six messages", before(place).Moment
	first := f.Halt
	first.Nth = 0 // a batch may be written at once
	return Fault{Injection: f, Fallbacks: []labs.Strike{first}}
}

// decisive returns the distinct requests after which a server has changed its state for good.
func decisive(requests moment.Line) (points []int) {
	isNew := newKinds()
	for i, m := range requests {
		if m.Changes() && !m.InTransaction && isNew(m) {
			points = append(points, i)
		}
	}
	slices.Reverse(points) // a limit keeps the later requests
	return points
}
