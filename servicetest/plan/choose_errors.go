package plan

import (
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Fallible returns the writes that get an error: each distinct statement of the work, because a handler may
// swallow the error of any of them. In SQLite, the first page of a transaction stands for its statements.
func Fallible(p *history.Profile) (points []int) {
	writes := slices.DeleteFunc(OwnWork(p), func(m moment.Moment) bool { return m.Thread == 0 })
	inBatch := units.Count(p.Many)
	points = Distinct(writes, func(m moment.Moment) bool {
		if m.Reads {
			return asks(m, inBatch[units.Kind(m)])
		}
		return units.BeginsChange(m) && !m.Provisional
	})
	return slices.Sorted(slices.Values(append(points, firstPages(writes)...)))
}

// firstPages returns the first write of each SQLite transaction.
func firstPages(writes moment.Line) (points []int) {
	begun := false
	for i, m := range writes {
		switch {
		case m.Provisional:
			if !begun {
				points = append(points, i)
			}
			begun = true
		case m.Commits():
			begun = false
		}
	}
	return points
}

// asks reports whether the work needs the answer to a request that changes nothing. times counts the like requests
// for a batch. A login is a part of the work only if the handler connects for each message.
func asks(m moment.Moment, times int) bool {
	switch {
	case units.Incidental(m) || m.Commits():
		return false
	case m.Upkeep:
		inHandler := m.LogsIn() && !m.Late
		return inHandler && forEachMessage(m, times)
	case units.ConcernsMessage(m):
		return true
	}
	return !m.Polled && times > 0
}

// LastCommit returns the last commit of the work, or else its last change, or -1.
func LastCommit(steps moment.Line) int {
	commitsWork := func(m moment.Moment) bool {
		if m.Background {
			return false
		}
		return m.Commits() && !m.Reads
	}
	if i := lastIndex(steps, commitsWork); i >= 0 {
		return i
	}
	return lastIndex(steps, units.BeginsChange)
}

// Decisive returns the distinct requests after which a server has changed its state for good.
func Decisive(requests moment.Line) (points []int) {
	points = Distinct(requests, func(m moment.Moment) bool { return m.Changes() && !m.InTransaction })
	points = WithRepeats(requests, points)
	slices.Reverse(points) // a limit keeps the later requests
	return points
}

// FirstRequests returns the first request of the work to each server.
func FirstRequests(p *history.Profile, steps moment.Line) []int {
	inBatch := units.Count(p.Many)
	needed := func(m moment.Moment) bool {
		switch {
		case m.Verb != moment.Send || m.Datagram:
			return false
		case p.Bookkeeping(m):
			return false
		case !m.Reads:
			return m.Changes()
		case m.Upkeep || m.About == nil:
			return false
		}
		return asks(m, inBatch[units.Kind(m)])
	}
	return firstOfEach(steps, needed, func(m moment.Moment) string { return m.Target })
}

// LastStatements returns the last distinct change of each transaction in SQL.
func LastStatements(steps moment.Line) (points []int) {
	changes := Distinct(steps, func(m moment.Moment) bool {
		statement := m.SQL && !m.Commits()
		return statement && m.Changes() && !m.Failed // a server that refuses a statement never runs it
	})
	for _, u := range units.Of(steps) {
		own := slices.DeleteFunc(u.Positions, func(i int) bool { return !slices.Contains(changes, i) })
		if len(own) > 0 {
			points = append(points, own[len(own)-1])
		}
	}
	return points
}

// FirstPublishes returns the first publish to each destination, for the first message of a life cycle.
func FirstPublishes(steps moment.Line) []int {
	wanted := func(m moment.Moment) bool { return units.Publishes(m) && m.Part <= steps[0].Part }
	points := firstOfEach(steps, wanted, moment.Moment.Name)
	return points[:min(len(points), timing.MostPoints)]
}

// ConfirmedPublishes returns the last of each run of publishes to a destination, because the last publish
// is the most likely to be overtaken.
func ConfirmedPublishes(steps moment.Line) (points []int) {
	for _, i := range where(steps, units.Publishes) {
		last := i == len(steps)-1 || steps[i+1].Name() != steps[i].Name()
		if last && !steps[i].Unconfirmed {
			points = append(points, i)
		}
	}
	return points
}
