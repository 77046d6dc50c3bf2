package plan

import (
	"slices"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/units"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// Errors returns the faults in which a write or a request fails.
func Errors(p *history.Profile, c history.Choice) (faults []Fault, skipped int) {
	steps := counted(ownWork(p), fault.FailWrite)
	points, skipped := limit(c, withRepeats(steps, fallible(p)), timing.MostUnits)
	if faults = atEach(c, failing(fault.FailWrite, 0), steps, points); c.FailWrites {
		all, more := AtWrites(p, c, fault.FailWrite)
		faults = slices.DeleteFunc(faults, func(f Fault) bool {
			return slices.ContainsFunc(all, func(o Fault) bool { return o.Name == f.Name })
		})
		faults, skipped = append(all, faults...), skipped+more
	}
	if last := lastCommit(steps); last >= 0 {
		faults = append(faults, errorAmidSix(p, steps[last]))
	}
	faults = append(faults, errorsInTheQueue(p)...)
	for _, kind := range []*fault.Kind{fault.LoseAnswer, fault.Unavailable} {
		steps := counted(ownWork(p), kind)
		points, more := limit(c, decisive(steps), timing.MostUnits)
		faults, skipped = append(faults, atEach(c, failing(kind, 0), steps, points)...), skipped+more
	}
	return faults, skipped
}

// fallible returns the writes that get an error: each distinct statement of the work, because a handler may
// swallow the error of any of them. In SQLite, the first page of a transaction stands for its statements.
func fallible(p *history.Profile) (points []int) {
	writes := slices.DeleteFunc(ownWork(p), func(m moment.Moment) bool { return m.Thread == 0 })
	inBatch, begun := units.Count(p.Many), false
	points = distinct(writes, func(m moment.Moment) bool {
		return m.Changes() && !m.Rest && !m.Provisional || asks(m, inBatch[units.Kind(m)])
	})
	for i, m := range writes {
		if m.Provisional && !begun {
			points = append(points, i)
		}
		begun = m.Provisional || begun && !m.Commits()
	}
	return slices.Sorted(slices.Values(points))
}

// asks reports whether the work needs the answer to a request that changes nothing. times counts the like requests
// for a batch. A login is a part of the work only if the handler connects for each message.
func asks(m moment.Moment, times int) bool {
	switch {
	case !m.Reads, m.Log, m.Background, m.Commits():
		return false
	case m.Upkeep:
		return m.LogsIn() && !m.Polled && !m.Late && times >= timing.Several
	}
	return m.About != nil || m.Fetched != nil || !m.Polled && times > 0
}

// lastCommit returns the last step that makes work last, or -1.
func lastCommit(steps moment.Line) int {
	last := -1
	for i, m := range steps {
		if m.Commits() && !m.Reads && !m.Background || m.Changes() && !m.Rest && (last < 0 || !steps[last].Commits()) {
			last = i
		}
	}
	return last
}

// errorAmidSix fails a write in the middle of a batch.
func errorAmidSix(p *history.Profile, write moment.Moment) Fault {
	f, many := failing(fault.FailWrite, timing.Several), counted(p.Many, fault.FailWrite)
	place := moment.Place{Pattern: write.Aim(), Own: write.Own && write.Operation != ""}
	place.Nth = max(1, place.Count(many, len(many)-1).Nth/2)
	f.Name, f.Halt.Moment = "error amid six messages", before(place).Moment
	first := f.Halt
	first.Nth = 0 // a batch may be written at once
	return Fault{Injection: f, Fallbacks: []labs.Strike{first}}
}

// decisive returns the distinct requests after which a server has changed its state for good.
func decisive(requests moment.Line) (points []int) {
	points = distinct(requests, func(m moment.Moment) bool { return m.Changes() && !m.InTransaction })
	points = withRepeats(requests, points)
	slices.Reverse(points) // a limit keeps the later requests
	return points
}
