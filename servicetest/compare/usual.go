package compare

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/scenario"
)

// Usual is what a few messages do to the stores without a fault. It tells what has become of a single message of
// another run, where Noise.Compare only tells what differs.
type Usual struct {
	Noise
	Path   []*Changes // the looks along the way of the watched messages
	Steps  []Step     // of those messages
	End    *Changes
	Seeded *Changes // the seeds of the same messages alone; nil without a seed
}

func (t Table) isStored() bool { return t.Kind != scenario.ProbeSent && t.Kind != scenario.ProbeMock }

// OnlyAttempts reports whether some differences may be mere counts of deliveries: a message's first step sets each to 1,
// and the rest of its work is as it should be.
func (u Usual) OnlyAttempts(differences []Difference, got *Changes) bool {
	steps := u.latestSteps()
	if len(steps) < 2 || !slices.ContainsFunc(steps[1:], u.shows) {
		return false
	}
	first := u.cellsBetween(u.Path[steps[0].Before], u.Path[steps[0].After])
	changedElsewhere := func(p TableID) bool {
		return slices.ContainsFunc(slices.Collect(maps.Keys(first)), func(c cell) bool { return c.TableID != p && c.Store == p.Store })
	}
	countsAttempts := func(d Difference) bool {
		times, _ := strconv.Atoi(d.Got) // 0 is no count
		isRepeated := d.Number != "" && d.Want == "1" && times > 1 && times <= got.Attempts
		setsIt := func(c cell) bool { return firstSlot(c.TableID, c.column) == d.at && c.value == "1" }
		return isRepeated && slices.ContainsFunc(slices.Collect(maps.Keys(first)), setsIt) && !changedElsewhere(d.at.TableID)
	}
	return !slices.ContainsFunc(differences, func(d Difference) bool { return d.Weight == Harmful && !countsAttempts(d) })
}

// HasRows reports whether a message leaves rows of its own.
func (u Usual) HasRows() bool {
	return slices.ContainsFunc(u.End.Numbers, func(number string) bool { return u.HasWork(u.End, number) })
}

// HasWork reports whether a run has left a lasting row of a message in one of the usual tables, beside that of its seed.
func (u Usual) HasWork(got *Changes, number string) bool {
	for p, rows := range u.stateOf(got, got).rows {
		if usual, isUsual := u.End.Tables[p]; !isUsual || !usual.isStored() {
			continue
		}
		if slices.ContainsFunc(rows, func(r *row) bool { return r.owner == number && !r.Expires && !u.isSeed(r) }) {
			return true
		}
	}
	return false
}

func (u Usual) isSeed(r *row) bool {
	return slices.ContainsFunc(u.seeds(r.place), func(seed *row) bool { return seed.withoutOwner(seed.text) == r.withoutOwner(r.text) })
}

func (u Usual) seeds(p TableID) []*row {
	if u.Seeded == nil {
		return nil
	}
	return u.stateOf(u.Seeded, u.Seeded).rows[p]
}

// withoutOwner replaces the number of the row's message in a text.
func (r *row) withoutOwner(text string) string {
	if r.owner == "" {
		return text
	}
	return strings.ReplaceAll(text, r.owner, scenario.Placeholder)
}
