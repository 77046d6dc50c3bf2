package footprint

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/store"
)

// cell is a column in the shared rows with a key, or with an empty column the number of a table's shared rows.
type cell struct {
	TableID
	column   string
	key      string // in its general form unless exact is set, so that the row for each day is the same cell
	exact    bool
	whole    bool // any key
	pooled   bool // see Baseline.pooled
	expiring bool // the rows have a time to live
}

func (c cell) rowsIn(s Snapshot) []store.Row {
	switch {
	case c.expiring:
		return s[c.TableID].expiring
	case c.pooled:
		return s[c.TableID].Rows
	}
	return s[c.TableID].shared
}

// amounts returns the value of each row in the cell by its key, except for some keys.
func (c cell) amounts(s Snapshot, except map[string]bool) map[string]float64 {
	all := map[string]float64{}
	for _, row := range c.rowsIn(s) {
		switch n, ok := store.AmountOf(row.Values[c.column]); {
		case c.column == "":
			all[row.Key]++
		case !ok, except[row.Key]:
		case c.whole, row.Key == c.key, !c.exact && moment.General(row.Key) == c.key:
			all[row.Key] += n
		}
	}
	return all
}

func (t *Total) change(before, after Snapshot) float64 {
	return change(t.amounts(before, t.ticking), t.amounts(after, t.ticking))
}

// change subtracts row by row, because a large sum would swallow a small change.
func change(before, after map[string]float64) (sum float64) {
	for key, n := range after {
		sum += n - before[key]
	}
	for key, n := range before {
		if _, stays := after[key]; !stays {
			sum -= n
		}
	}
	return sum
}

// Total is an amount that all messages share, and that each of them changes by the same step.
type Total struct {
	cell
	name     string
	ticking  map[string]bool // the rows that change without a message
	step     float64
	balanced bool // a later message of the life cycle takes the step back
	together bool // it changes in the same transaction as the work
	byValue  bool // the step is a value of the message

	latest  map[string]float64
	changes []float64 // in steps, for each period; NaN if nothing is known
	levels  []float64 // the value in steps at the end of each period
	departs bool      // it has had a value that is no offset
}

// Ties says what makes a total a part of the work.
type Ties struct {
	Values []float64          // the numbers in a message
	Probed func(TableID) bool // the table holds the work
	Queue  string             // the server of a job queue
}

// Totals learns the shared totals from the single messages. The first period begins with the last of them.
func Totals(b Baseline, ties Ties) (totals []*Total, uneven []history.Gap) {
	summed := map[cell]bool{}
	for _, c := range b.cells() {
		t, first := b.totalOf(c, ties)
		// Each message may go to another row, such as the account of its merchant.
		if sum := (cell{TableID: c.TableID, column: c.column, pooled: c.pooled, expiring: c.expiring, whole: true}); (first == 0) != (t.step == 0) && c.column != "" {
			if summed[sum] {
				continue
			}
			summed[sum] = true
			t, first = b.totalOf(sum, ties)
		}
		switch {
		case first == 0 && t.step == 0, t.incidental(b.Settled, ties):
		case same(first, t.step):
			totals = append(totals, t)
		default:
			why := fmt.Sprintf("without any fault, %s changed by %s for one message, and by %s for the next", t.name, decimal(first), decimal(t.step))
			uneven = append(uneven, history.Gap{Place: c.with(c.column), Why: why, Counts: t.together || t.byValue})
		}
	}
	return totals, uneven
}

// Balanced learns the totals that a life cycle changes and changes back, such as the stock for a cancelled order.
func Balanced(b Baseline, ties Ties) (totals []*Total) {
	last := b.Singles[len(b.Singles)-1]
	for end := 2; end < len(last.Looks); end++ {
		begun, half := last, b
		begun.Looks = last.Looks[:end]
		half.Singles = []Single{begun}
		for _, c := range half.cells() {
			t, _ := half.totalOf(c, ties)
			stays := func(s Single) bool { return math.Abs(t.change(s.before(), s.after())) >= tolerance*math.Abs(t.step) }
			known := slices.ContainsFunc(totals, func(o *Total) bool { return o.cell == c })
			if c.column != "" && !known && !slices.ContainsFunc(b.Singles, stays) && !t.incidental(b.Settled, ties) {
				t.balanced, totals = true, append(totals, t)
			}
		}
	}
	return totals
}

// totalOf returns a cell with the step of the last single message, and the step of the first.
func (b Baseline) totalOf(c cell, ties Ties) (t *Total, first float64) {
	last := b.Singles[len(b.Singles)-1]
	t = &Total{cell: c, name: c.nameIn(last.after(), b.Hide), ticking: b.Idle.ticking(c.TableID, c.column)}
	t.step, t.latest = t.change(last.before(), last.after()), c.amounts(b.Settled, t.ticking)
	if c.column != "" {
		t.byValue = slices.ContainsFunc(ties.Values, func(v float64) bool { return v != 0 && same(math.Abs(t.step), math.Abs(v)) })
		t.together = last.together(t, ties.Probed)
	}
	return t, t.change(b.Singles[0].before(), b.Singles[0].after())
}

// incidental reports whether a total is really a time, a rate limit, or the count of jobs that a queue on Redis keeps
// under any name.
func (t *Total) incidental(s Snapshot, ties Ties) bool {
	if t.byValue && t.step != 1 {
		return false
	}
	if t.expiring && !t.together {
		return true
	}
	return t.Store == ties.Queue && s[t.TableID].Kind == labs.ProbeRedis && t.step == 1 && !t.together ||
		slices.ContainsFunc(slices.Collect(maps.Values(t.latest)), func(n float64) bool { return isTime(decimal(n)) })
}

// tolerance is the share of a step that a rounding error may reach.
const tolerance = 1e-3

func same(a, b float64) bool { return math.Abs(a-b) <= tolerance*math.Abs(b) }

// cells returns the cells that a single message has changed, and that stay as they are without a message.
func (b Baseline) cells() []cell {
	found := map[cell]bool{}
	for _, s := range b.Singles {
		for p := range s.after() {
			rows := cell{TableID: p, pooled: b.pooled(p)}
			grows := len(rows.rowsIn(s.after())) != len(rows.rowsIn(s.before()))
			if grows {
				found[rows] = true
			}
			for _, c := range append(s.changed(rows, grows), s.changed(cell{TableID: p, expiring: true}, false)...) {
				found[c] = true
			}
		}
	}
	maps.DeleteFunc(found, func(c cell, _ bool) bool {
		return b.Exempt(c.TableID, "") || b.Exempt(c.TableID, c.column) || b.Idle.restless(facet{TableID: c.TableID})
	})
	return slices.SortedFunc(maps.Keys(found), func(a, b cell) int {
		return cmp.Or(cmp.Compare(a.with(a.column), b.with(b.column)), cmp.Compare(a.key, b.key))
	})
}

// changed returns the cells with a new amount. In a table that grows, those are only the rows that were there before.
func (s Single) changed(rows cell, grows bool) (cells []cell) {
	earlier := map[[3]string]bool{}
	for _, row := range rows.rowsIn(s.before()) {
		earlier[[3]string{row.Key}] = row.Key != ""
		for column, value := range row.Values {
			earlier[[3]string{row.Key, column, value}] = true
		}
	}
	for _, row := range rows.rowsIn(s.after()) {
		if grows && !earlier[[3]string{row.Key}] {
			continue
		}
		for column, value := range row.Values {
			if _, ok := store.AmountOf(value); !ok || earlier[[3]string{row.Key, column, value}] || strings.Contains(value, s.Number) {
				continue
			}
			c := cell{TableID: rows.TableID, pooled: rows.pooled, expiring: rows.expiring, column: column, key: moment.General(row.Key)}
			if grows || decimal(math.Abs(change(c.amounts(s.before(), nil), c.amounts(s.after(), nil)))) == "0" { // as in a transfer between two accounts
				c.key, c.exact = row.Key, true
			}
			cells = append(cells, c)
		}
	}
	return cells
}

// together reports whether no look has come between the change of a total and a change of the message's probed rows.
func (s Single) together(t *Total, probed func(TableID) bool) bool {
	for i, after := range s.Looks[1:] {
		before := s.Looks[i]
		works := func(p TableID) bool {
			was, is := before[p].traceOf(s.Number), after[p].traceOf(s.Number)
			return p.Store == t.Store && probed(p) && (was.rows != is.rows || !maps.Equal(was.values, is.values))
		}
		if t.change(before, after) != 0 && slices.ContainsFunc(after.Places(s.Number), works) {
			return true
		}
	}
	return false
}

func (c cell) nameIn(s Snapshot, hide func(column, value string) string) string {
	switch t := s[c.TableID]; {
	case c.column == "":
		return "the number of " + strings.TrimPrefix(store.Count(2, store.Noun(t.Kind)), "2 ") + " in " + c.Name
	case t.Kind == labs.ProbeRedis && c.column == "value":
		return cmp.Or(c.key, c.Name)
	case c.exact:
		return c.with(c.column) + " of row " + hide("row", c.key)
	}
	return c.with(c.column)
}

// String returns a text such as "accounts.balance +100".
func (t *Total) String() string {
	if t.balanced {
		return t.name + " unchanged"
	}
	return t.name + " " + strings.Replace("+"+decimal(t.step), "+-", "-", 1)
}
