package compare

import (
	"maps"
	"slices"
)

// OnlyNotesMissing reports whether the life cycles of a run lack nothing but rows that accompany a passing state.
//
// Suppose that a late failure finds its order paid, and is ignored. The order ends as usual, but its history lacks the
// note about the failure. That may be right. A missing refund is not, because no later message takes its place.
func (u Usual) OnlyNotesMissing(differences []Difference) bool {
	notes := u.noteTables()
	return !slices.ContainsFunc(differences, func(d Difference) bool {
		isNote := d.Whole && !d.Surplus && slices.Contains(notes, d.at.TableID)
		return d.Weight == Harmful && !isNote
	})
}

// noteTables returns the tables to which a message of a life cycle adds rows, if it also sets a value that a later message
// overwrites.
func (u Usual) noteTables() (tables []TableID) {
	steps := u.latestSteps()
	for i, first := range steps {
		next := slices.IndexFunc(steps, func(s Step) bool { return s.Part > first.Part })
		if beginsPart := i == 0 || steps[i-1].Part != first.Part; !beginsPart || next < i {
			continue
		}
		between, end := u.Path[steps[next].Before], u.Path[steps[len(steps)-1].After]
		tables = append(tables, besideOverwritten(u.cellsBetween(u.Path[first.Before], between), u.cellsBetween(between, end))...)
	}
	return tables
}

// besideOverwritten takes the changes of a message and of the later ones. If those overwrite a value, it returns the other
// tables that the message has changed.
func besideOverwritten(changed, later map[cell]int) (tables []TableID) {
	overwritten := map[TableID]bool{}
	for c, count := range changed {
		if count > 0 && later[c] < 0 {
			overwritten[c.TableID] = true
		}
	}
	for c := range changed {
		if len(overwritten) > 0 && !overwritten[c.TableID] {
			tables = append(tables, c.TableID)
		}
	}
	return tables
}

// UndoneByLastPart returns the places in which the earlier messages of a life cycle have left work for the last one to change.
func (u Usual) UndoneByLastPart() []string {
	steps := u.latestSteps()
	last := slices.IndexFunc(steps, func(s Step) bool { return s.Part == steps[len(steps)-1].Part })
	if last <= 0 {
		return nil
	}
	return u.Work(u.Path[steps[last].Before].inStores(), u.Path[steps[len(steps)-1].After].inStores())
}

func (o *Changes) inStores() *Changes {
	part := *o
	part.Tables = maps.Clone(o.Tables)
	maps.DeleteFunc(part.Tables, func(_ TableID, t Table) bool { return !t.isStored() })
	return &part
}
