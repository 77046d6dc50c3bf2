package compare

import (
	"slices"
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
