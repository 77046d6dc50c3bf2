package compare

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/servicetest/history"
)

// This file is the positive control of the experiments. If the comparison finds no difference between the states before
// and after a step, it would not notice the loss of that step either.

// Step is a part of a message's work that takes effect as a whole, and that may have changed a store.
type Step struct {
	Name     string
	Kind     string // is the same for this step of each message
	Position int    // in the path of a message
	Number   string // of its message
	Part     int    // of a life cycle
	Store    string // empty for a plain file
	OnServer bool
	// OnlyRows is set if the step can change nothing but rows, documents, files or calls, all of which mqlab reads.
	OnlyRows      bool
	Before, After int // the looks around it, as indexes in Usual.Path
}

// UnseenSteps returns a gap for each step that the comparison cannot see. It checks the latest watched message, because
// the faults meet a program that has handled a message before. path is the line of a message.
func (u Usual) UnseenSteps(path moment.Line) (gaps []history.Gap) {
	steps := u.latestSteps()
	hidden := u.HiddenSteps()
	for _, s := range steps {
		if place, why := u.whyUnseen(s); why != "" && !slices.Contains(hidden, s.Position) {
			gaps = append(gaps, history.Gap{Place: place, Why: why, Step: s.Name, Position: s.Position})
		}
	}
	return append(gaps, u.unseenEvents(path)...)
}

// HiddenSteps returns the positions of the steps whose loss shows only for the first message. A later one stores the same
// flag again, or a time that is hardly later.
func (u Usual) HiddenSteps() (positions []int) {
	for _, s := range u.latestSteps() {
		showsEarlier := func(earlier Step) bool {
			return earlier.Kind == s.Kind && earlier.Number != s.Number && u.shows(earlier)
		}
		if !u.shows(s) && slices.ContainsFunc(u.Steps, showsEarlier) {
			positions = append(positions, s.Position)
		}
	}
	return positions
}

// shows reports whether the comparison finds a difference between the looks around a step.
func (u Usual) shows(s Step) bool {
	// The IDs on this message's own way, such as those of its seed, would be different ones in an experiment.
	first := u.Steps[slices.IndexFunc(u.Steps, func(o Step) bool { return o.Number == s.Number })]
	u.passing = passingWords(u.Path[:first.Before+1], u.Path[first.Before])
	return len(u.Compare(u.Path[s.After].in(s.Store), u.Path[s.Before].in(s.Store), nil)) > 0
}

// Untouched returns those of some tables that no look has found changed.
func (u Usual) Untouched(tables []string) []string {
	changed := map[string]bool{}
	for _, look := range u.way() {
		for p := range look.all() {
			changed[p.Name] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(tables), func(name string) bool { return changed[name] })
}

func (u Usual) latestSteps() []Step {
	return slices.DeleteFunc(slices.Clone(u.Steps), func(s Step) bool { return s.Number != u.Steps[len(u.Steps)-1].Number })
}

// whyUnseen also returns the name by which the user can accept the step.
func (u Usual) whyUnseen(s Step) (place, why string) {
	before, after := u.Path[s.Before].in(s.Store), u.Path[s.After].in(s.Store)
	if !differInAnyWay(before, after) {
		if u.mayHaveKeptAll(s) || u.Exempt(TableID{Name: s.Name}, "") {
			return "", ""
		}
		return s.Name, "it changes nothing that mqlab reads"
	}
	if u.shows(s) {
		return "", ""
	}
	steps := u.latestSteps()
	whole := u.cellsBetween(u.Path[steps[0].Before], u.Path[len(u.Path)-1])
	changed := u.cellsBetween(before, after)
	maps.DeleteFunc(changed, func(c cell, count int) bool { return count*whole[c] <= 0 }) // undone, as a lock is
	if len(changed) == 0 {
		return "", ""
	}
	place = placeOf(slices.SortedFunc(maps.Keys(changed), compareCells))
	return place, "a mask or an exemption covers its change to " + place
}

// placeOf names the first table of some cells, with their column if they have only one.
func placeOf(cells []cell) string {
	first := cells[0]
	if slices.ContainsFunc(cells, func(c cell) bool { return c.TableID == first.TableID && c.column != first.column }) {
		return first.Name
	}
	return first.with(moment.General(first.column))
}

// mayHaveKeptAll reports whether there is evidence that a step without a visible change has only stored what was there.
func (u Usual) mayHaveKeptAll(s Step) bool {
	before, after := u.Path[s.Before], u.Path[s.After]
	if s.OnlyRows || slices.Contains(after.Unread, s.Store) { // the latter has a gap of its own
		return true
	}
	count := func(o *Changes) int {
		return slices.IndexFunc(o.Writes, func(w store.Writes) bool { return w.Store == s.Store })
	}
	if i, j := count(before), count(after); i >= 0 && j >= 0 && before.Writes[i] == after.Writes[j] {
		return true
	}
	return slices.ContainsFunc(u.Steps, func(earlier Step) bool {
		return earlier.Kind == s.Kind && differInAnyWay(u.Path[earlier.Before].in(s.Store), u.Path[earlier.After].in(s.Store))
	})
}

// in returns the changes to one store. Other threads may change the other stores meanwhile.
func (o *Changes) in(server string) *Changes {
	elsewhere := func(p TableID, _ Table) bool { return p.Store != server || p.isEvents() }
	part := *o
	part.Tables, part.Exempt = maps.Clone(o.Tables), maps.Clone(o.Exempt)
	maps.DeleteFunc(part.Tables, elsewhere)
	maps.DeleteFunc(part.Exempt, elsewhere)
	return &part
}

// differInAnyWay compares two looks without any mask or exemption.
func differInAnyWay(a, b *Changes) bool {
	same := func(x, y []store.Row) bool { return len(x) == len(y) && store.Without(x, y) == nil }
	sameTable := func(x, y Table) bool { return same(x.Before, y.Before) && same(x.After, y.After) }
	return !maps.EqualFunc(a.Tables, b.Tables, sameTable) || !maps.EqualFunc(a.Exempt, b.Exempt, sameTable)
}

// cell is a value in a row.
type cell struct {
	TableID
	key, column, value string
}

func compareCells(a, b cell) int {
	return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.column, b.column))
}

// cellsBetween counts the cells that have come between two looks. The count is negative for those that have gone.
func (n Noise) cellsBetween(before, after *Changes) map[cell]int {
	counts := map[cell]int{}
	for sign, look := range map[int]*Changes{-1: before, 1: after} {
		for p, t := range look.Tables {
			n.countCells(counts, p, t.After, sign)
			n.countCells(counts, p, t.Before, -sign)
		}
	}
	maps.DeleteFunc(counts, func(_ cell, count int) bool { return count == 0 })
	return counts
}

func (n Noise) countCells(counts map[cell]int, p TableID, rows []store.Row, sign int) {
	for _, r := range rows {
		for column, value := range r.Values {
			if !n.Exempt(p, column) {
				counts[cell{p, r.Key, column, value}] += sign
			}
		}
	}
}

// unseenEvents finds the events of a message that differ only in their masked IDs. An event may repeat, so one of them
// would pass for all.
func (u Usual) unseenEvents(path moment.Line) (gaps []history.Gap) {
	rows := u.stateOf(u.End, u.End).rows
	for _, p := range u.End.Tables.ids() {
		if !p.isEvents() || u.End.Tables[p].Retries || !u.hasUnseenEvent(p, rows[p]) {
			continue
		}
		to := strings.TrimPrefix(p.Name, history.EventsTo)
		sends := func(m moment.Moment) bool { return m.Verb == moment.Publish && moment.General(m.Target) == to }
		gaps = append(gaps, history.Gap{
			Place: p.Name, Why: "two events of a message differ only in what is masked", Step: "publish " + to, Position: max(0, slices.IndexFunc(path, sends)),
		})
	}
	return gaps
}

func (u Usual) hasUnseenEvent(p TableID, rows []*row) bool {
	for _, twins := range byText(rows) {
		first := twins[0]
		isOther := func(r *row) bool { return !slices.Equal(r.ids, first.ids) }
		if slices.ContainsFunc(twins, isOther) && len(u.Compare(u.End, u.End.without(p, first.Row), nil)) == 0 {
			return true
		}
	}
	return false
}

// without returns the changes as if an event had been lost.
func (o *Changes) without(p TableID, event store.Row) *Changes {
	rest, t := *o, o.Tables[p]
	i := slices.IndexFunc(t.After, func(r store.Row) bool { return maps.Equal(r.Values, event.Values) })
	t.After = slices.Delete(slices.Clone(t.After), i, i+1)
	if i < len(t.Metadata) {
		t.Metadata = slices.Delete(slices.Clone(t.Metadata), i, i+1)
	}
	rest.Tables = maps.Clone(o.Tables)
	rest.Tables[p] = t
	return &rest
}
