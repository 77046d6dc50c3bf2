package footprint

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/store"
)

// Coverage accounts for each table that a message changes. The footprint compares a message's own rows, and the totals
// compare shared amounts. What a message changes and changes back, such as an outbox or a lock, must end the test as
// it began. Any other change is a gap.
type Coverage struct {
	baseline Baseline
	compared map[TableID]bool
	restored map[TableID][]string // the columns that are changed back; "" stands for the number of rows
	gaps     map[TableID]string
	columns  []history.Gap // in the tables that are otherwise compared
}

// Cover returns the coverage of a footprint and its totals. queue is the server of a job queue, and uneven holds the
// gaps that are already known.
func (f *Footprint) Cover(totals []*Total, uneven []history.Gap, queue string) *Coverage {
	b := f.baseline
	c := &Coverage{baseline: b, compared: map[TableID]bool{}, restored: map[TableID][]string{}, gaps: map[TableID]string{}}
	for _, p := range b.changedPlaces() {
		reported := func(g history.Gap) bool { return strings.HasPrefix(g.Place+".", p.Name+".") }
		if b.Exempt(p, "") || slices.ContainsFunc(slices.Concat(uneven, f.Uneven), reported) {
			continue
		}
		here := slices.DeleteFunc(slices.Clone(totals), func(t *Total) bool { return t.TableID != p })
		why := f.whyOwnUncompared(p, len(here) > 0)
		// A queue on Redis keeps its counters under any name.
		if queueCounter := p.Store == queue && b.Settled[p].Kind == labs.ProbeRedis; !queueCounter && !b.Idle.changing(p) {
			why = cmp.Or(why, c.coverShared(p, here, f.listsMessages(p)))
		}
		if why != "" {
			c.gaps[p] = why
		} else if f.parts[p] != nil || len(here) > 0 || c.restored[p] != nil || f.passesThrough(p) {
			c.compared[p] = true
		}
	}
	return c
}

// passesThrough reports whether a message has a row in a table only during its work. Compare reports one that stays.
func (f *Footprint) passesThrough(p TableID) bool {
	return f.usual[p] != nil && !f.free[p] && f.baseline.Settled[p].Kind != labs.ProbeFile
}

// listsMessages reports whether the footprint counts a message's mentions in a shared row.
func (f *Footprint) listsMessages(p TableID) bool {
	return f.parts[p] != nil && slices.ContainsFunc(f.usual[p], func(row store.Row) bool { return row.Values == nil })
}

// whyOwnUncompared returns why the rows with a message's number are not compared in a table, or "".
func (f *Footprint) whyOwnUncompared(p TableID, hasTotal bool) string {
	b := f.baseline
	switch {
	case b.Settled[p].fleeting[b.last().Number]:
		return "it expires, so a missing entry proves nothing"
	case slices.Contains(f.shards, p):
		return "the messages are spread over several tables, where mqlab only counts their rows"
	case !f.free[p]:
		return ""
	case b.Idle.restless(facet{TableID: p, own: true}):
		return "a message's rows there keep changing while the program is idle"
	case !hasTotal:
		return "each message overwrites what the previous one has left there"
	}
	return ""
}

// coverShared notes what a message changes back in the rows without a number. It returns why a lasting change to those
// rows is not compared, or "".
func (c *Coverage) coverShared(p TableID, totals []*Total, listsMessages bool) (why string) {
	b := c.baseline
	for _, column := range b.last().changedColumns(p) {
		lasts := func(s Single) bool { return content(s.before(), p)[column] != content(s.after(), p)[column] }
		hasTotal := slices.ContainsFunc(totals, func(t *Total) bool { return t.column == column })
		switch always := b.every(lasts); {
		case b.Exempt(p, column), always && listsMessages:
		case always && b.last().seeds(p):
			why = "--seed and the program both change rows there that have no message's number"
		case always && len(totals) == 0:
			why = "each message changes rows there that have neither its number nor an amount that adds up"
		case always && !slices.ContainsFunc(totals, func(t *Total) bool { return t.standsFor(column) }):
			c.columns = append(c.columns, history.Gap{Place: p.with(column), Why: "all messages share it, and it is no amount that adds up"})
		case !slices.ContainsFunc(b.Singles, lasts) && !hasTotal && !b.temporaryFiles(p):
			c.restored[p] = append(c.restored[p], column)
		}
	}
	if len(totals) == 0 && b.changesExpiring(p) {
		return cmp.Or(why, "it expires, and all messages share it")
	}
	return why
}

// standsFor reports whether a total accounts for a column. New rows are only counted, and the line of a file or a JSON
// column changes with the amount in it.
func (t *Total) standsFor(column string) bool {
	return t.column == "" || t.Store == "" && column == "line" || strings.HasPrefix(t.column+".", column+".")
}

func (b Baseline) last() Single { return b.Singles[len(b.Singles)-1] }

func (b Baseline) every(holds func(Single) bool) bool {
	return !slices.ContainsFunc(b.Singles, func(s Single) bool { return !holds(s) })
}

// temporaryFiles reports whether a family of files exists only during the work. A crash may rightly leave one behind.
func (b Baseline) temporaryFiles(p TableID) bool { return p.Store == "" && len(b.Settled[p].Rows) == 0 }

func (b Baseline) changesExpiring(p TableID) bool {
	return b.Settled[p].expiring != nil && b.every(func(s Single) bool {
		return !maps.Equal(contentOf(s.before()[p].expiring), contentOf(s.after()[p].expiring))
	})
}

// changedPlaces returns the tables in which anything has changed during a single message.
func (b Baseline) changedPlaces() []TableID {
	changed := map[TableID]bool{}
	sameRow := func(a, b store.Row) bool { return maps.Equal(a.Values, b.Values) }
	for _, s := range b.Singles {
		for _, look := range s.Looks[1:] {
			for _, p := range slices.Concat(inOrder(look), inOrder(s.start())) {
				if !changed[p] && !slices.EqualFunc(s.start()[p].Rows, look[p].Rows, sameRow) {
					changed[p] = true
				}
			}
		}
	}
	return inOrder(changed)
}

// start returns the look with which the program's own work begins.
func (s Single) start() Snapshot {
	if s.Seeded != nil {
		return s.Seeded
	}
	return s.before()
}

func (s Single) seeds(p TableID) bool {
	return !maps.Equal(content(s.before(), p), content(s.start(), p))
}

// changedColumns returns the columns of the shared rows that have differed at any time of the work.
func (s Single) changedColumns(p TableID) []string {
	start, changed := content(s.start(), p), map[string]bool{}
	for _, look := range s.Looks[1:] {
		now := content(look, p)
		for _, column := range slices.AppendSeq(slices.Collect(maps.Keys(now)), maps.Keys(start)) {
			if now[column] != start[column] {
				changed[column] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(changed))
}

// content returns a checksum for each column of a table's shared rows, without the times. "" has their number.
func content(s Snapshot, p TableID) map[string]uint64 { return contentOf(s[p].shared) }

func contentOf(rows []store.Row) map[string]uint64 {
	facets, columns := map[facet]uint64{}, map[string]uint64{}
	digest(facets, facet{}, rows)
	for f, sum := range facets {
		columns[f.column] = sum
	}
	return columns
}

// Compared returns the names of the tables that are compared.
func (c *Coverage) Compared() (names []string) {
	for _, p := range inOrder(c.compared) {
		names = append(names, p.Name)
	}
	return names
}

// Gaps returns the tables that are not compared, and those that a settled program has not left as they were.
func (c *Coverage) Gaps(settled Snapshot) []history.Gap {
	gaps := slices.Clone(c.columns)
	for _, p := range inOrder(c.gaps) {
		gaps = append(gaps, history.Gap{Place: p.Name, Why: c.gaps[p]})
	}
	for _, p := range inOrder(c.restored) {
		was, is := content(c.baseline.Settled, p), content(settled, p)
		i := slices.IndexFunc(c.restored[p], func(column string) bool { return was[column] != is[column] })
		if i < 0 {
			continue
		}
		column, why := c.restored[p][i], "a message without a fault leaves it as it was, and the faults have not"
		if column == "" {
			rows := store.Noun(settled[p].Kind)
			why = fmt.Sprintf("it has %s after the faults, and %s without them", store.Count(int(is[""]), rows), store.Count(int(was[""]), rows))
		}
		gaps = append(gaps, history.Gap{Place: p.with(column), Why: why, Differs: true})
	}
	return gaps
}

// Observed returns the tables in which mqlab has seen a message's changes, and could tell them from those of a timer.
func (c *Coverage) Observed() []TableID {
	return slices.DeleteFunc(c.baseline.changedPlaces(), func(p TableID) bool {
		return c.baseline.Idle.changing(p) && !c.compared[p] && c.gaps[p] == "" && !c.baseline.Exempt(p, "")
	})
}
