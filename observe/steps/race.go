package steps

import (
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
)

// Attempt is the work of one instance for one message.
type Attempt struct {
	Message string
	Steps   []Action // with the queries

	changes []Action // of the contested data
}

func (a Attempt) instance() int { return a.Steps[0].Instance() }

func (a Attempt) lastChange() Action { return a.changes[len(a.changes)-1] }

// span returns the positions of the first request and of the end of the last contested change.
func (a Attempt) span() (first, last int) {
	begins := slices.IndexFunc(a.Steps, func(s Action) bool { return s.Last().Works() })
	return a.Steps[begins].Positions[0], a.lastChange().End()
}

func (a Attempt) overlaps(b Attempt) bool {
	first, last := a.span()
	from, to := b.span()
	return first < to && from < last
}

// repeats reports whether two attempts have made the same contested change for the same message.
func (a Attempt) repeats(b Attempt) bool {
	return a.Message == b.Message && slices.ContainsFunc(a.changes, func(s Action) bool {
		return slices.ContainsFunc(b.changes, func(o Action) bool { return key(o.Moments) == key(s.Moments) })
	})
}

// Race returns two attempts by different instances that have both made a contested change, the earlier one first. If the
// message with a number has had two such attempts, those are returned. Otherwise one attempt is for that message, and the
// other overlaps it. An empty number stands for any message.
func (r Run) Race(number string, contested func(Action) bool) (race [2]Attempt, found bool) {
	all := r.attempts(contested)
	sameMessage := func(a, b Attempt) bool { return a.repeats(b) && (number != "" || a.overlaps(b)) }
	for _, competes := range []func(a, b Attempt) bool{sameMessage, Attempt.overlaps} {
		for i, a := range all {
			for _, b := range all[i+1:] {
				concerned := number == "" || a.Message == number || b.Message == number
				if concerned && a.instance() != b.instance() && competes(a, b) {
					return [2]Attempt{r.shown(a), r.shown(b)}, true
				}
			}
		}
	}
	return race, false
}

// attempts returns those that have made a contested change.
func (r Run) attempts(contested func(Action) bool) (all []Attempt) {
	for _, s := range r.Steps() {
		for _, number := range s.Messages {
			i := slices.IndexFunc(all, func(a Attempt) bool { return a.Message == number && a.instance() == s.Instance() })
			if i < 0 {
				i, all = len(all), append(all, Attempt{Message: number})
			}
			all[i].Steps = append(all[i].Steps, s)
			if s.Works() && s.Result == Done && contested(s) {
				all[i].changes = append(all[i].changes, s)
			}
		}
	}
	return slices.DeleteFunc(all, func(a Attempt) bool {
		return a.changes == nil || slices.ContainsFunc(a.Steps, func(s Action) bool { return s.doubtful })
	})
}

// shown returns an attempt without the work that follows its part in the race, such as that of a relay.
func (r Run) shown(a Attempt) Attempt {
	change := a.lastChange()
	later := func(s Action) bool { return s.End() > change.End() && !s.Last().Settles() }
	a.Steps = slices.Concat(r.pollFor(change), slices.DeleteFunc(a.Steps, later))
	return a
}

// pollFor returns the query by which an instance has found work after the ack, if there is one: its latest query on a
// table of the change. Such a query names no message.
func (r Run) pollFor(change Action) []Action {
	for _, s := range slices.Backward(r.unattributed()) {
		_, table := units.Table(s.Last())
		onTable := func(m moment.Moment) bool { _, changed := units.Table(m); return changed == table }
		earlier := s.Instance() == change.Instance() && s.End() < change.Positions[0]
		polls := s.Reads() && table != "" && mentionsOf(s.Moments) == nil
		if change.Last().Late && earlier && polls && slices.ContainsFunc(change.Moments, onTable) {
			return []Action{s}
		}
	}
	return nil
}
