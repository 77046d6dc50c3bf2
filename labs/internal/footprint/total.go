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
	Place
	column string
	key    string // in its general form unless exact is set, so that the row for each day is the same cell
	exact  bool
	pooled bool // see Baseline.pooled
}

func (c cell) rowsIn(s Snapshot) []store.Row {
	if c.pooled {
		return s[c.Place].Rows
	}
	return s[c.Place].shared
}

// amounts returns the value of each row in the cell, by key.
func (c cell) amounts(s Snapshot) map[string]float64 {
	all := map[string]float64{}
	for _, row := range c.rowsIn(s) {
		if c.column == "" {
			all[row.Key]++
		} else if n, ok := amountOf(row.Values[c.column]); ok && (row.Key == c.key || !c.exact && moment.General(row.Key) == c.key) {
			all[row.Key] += n
		}
	}
	return all
}

func (c cell) change(before, after Snapshot) float64 {
	return change(c.amounts(before), c.amounts(after))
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
	step     float64
	together bool // it changes in the same transaction as the work
	byValue  bool // the step is a value of the message

	latest  map[string]float64
	changes []float64 // in steps, for each period; NaN if nothing is known
	departs bool      // it has had a value that is no offset
}

// Ties says what makes a total a part of the work.
type Ties struct {
	Values []float64        // the numbers in a message
	Probed func(Place) bool // the table holds the work
	Queue  string           // the server of a job queue
}

// Totals learns the shared totals from the single messages. The first period begins with the last of them.
func Totals(b Baseline, ties Ties) (totals []*Total, uneven []history.Gap) {
	last := b.Singles[len(b.Singles)-1]
	for _, c := range b.cells() {
		first := c.change(b.Singles[0].before(), b.Singles[0].after())
		t := &Total{cell: c, name: c.nameIn(last.after()), step: c.change(last.before(), last.after()), latest: c.amounts(b.Settled)}
		if c.column != "" {
			t.byValue = slices.ContainsFunc(ties.Values, func(v float64) bool { return same(math.Abs(t.step), math.Abs(v)) })
			t.together = last.together(c, ties.Probed)
		}
		// A queue on Redis counts its jobs under any name.
		statistic := c.Store == ties.Queue && last.after()[c.Place].Kind == labs.ProbeRedis && t.step == 1 && !t.together
		switch {
		case statistic, first == 0 && t.step == 0:
		case same(first, t.step):
			totals = append(totals, t)
		default:
			why := fmt.Sprintf("without any fault, %s changed by %s for one message, and by %s for the next", t.name, decimal(first), decimal(t.step))
			uneven = append(uneven, history.Gap{Place: c.with(c.column), Why: why})
		}
	}
	return totals, uneven
}

// tolerance is the share of a step that a rounding error may reach.
const tolerance = 1e-3

func same(a, b float64) bool { return math.Abs(a-b) <= tolerance*math.Abs(b) }

// cells returns the cells that a single message has changed, and that stay as they are without a message.
func (b Baseline) cells() []cell {
	found := map[cell]bool{}
	for _, s := range b.Singles {
		for p := range s.after() {
			rows := cell{Place: p, pooled: b.pooled(p)}
			if len(rows.rowsIn(s.after())) != len(rows.rowsIn(s.before())) {
				found[rows] = true
				continue
			}
			for _, c := range s.changed(rows) {
				found[c] = true
			}
		}
	}
	maps.DeleteFunc(found, func(c cell, _ bool) bool {
		return b.Exempt(c.Place, "") || b.Exempt(c.Place, c.column) || b.Idle.restless(facet{c.Place, c.column, false})
	})
	return slices.SortedFunc(maps.Keys(found), func(a, b cell) int {
		return cmp.Or(cmp.Compare(a.with(a.column), b.with(b.column)), cmp.Compare(a.key, b.key))
	})
}

// changed returns the cells with a new amount in a table whose number of rows has stayed the same.
func (s Single) changed(rows cell) (cells []cell) {
	earlier := map[[3]string]bool{}
	for _, row := range rows.rowsIn(s.before()) {
		for column, value := range row.Values {
			earlier[[3]string{row.Key, column, value}] = true
		}
	}
	for _, row := range rows.rowsIn(s.after()) {
		for column, value := range row.Values {
			if _, ok := amountOf(value); !ok || earlier[[3]string{row.Key, column, value}] || strings.Contains(value, s.Number) {
				continue
			}
			c := cell{Place: rows.Place, pooled: rows.pooled, column: column, key: moment.General(row.Key)}
			if decimal(math.Abs(c.change(s.before(), s.after()))) == "0" { // a transfer between two accounts
				c.key, c.exact = row.Key, true
			}
			cells = append(cells, c)
		}
	}
	return cells
}

// together reports whether no look has come between the change of a cell and a change of the message's probed rows.
func (s Single) together(c cell, probed func(Place) bool) bool {
	for i, after := range s.Looks[1:] {
		before := s.Looks[i]
		works := func(p Place) bool {
			was, is := before[p].traceOf(s.Number), after[p].traceOf(s.Number)
			return p.Store == c.Store && probed(p) && (was.rows != is.rows || !maps.Equal(was.values, is.values))
		}
		if c.change(before, after) != 0 && slices.ContainsFunc(after.Places(s.Number), works) {
			return true
		}
	}
	return false
}

func (c cell) nameIn(s Snapshot) string {
	switch t := s[c.Place]; {
	case c.column == "":
		return "the number of " + strings.TrimPrefix(count(2, noun(t.Kind)), "2 ") + " in " + c.Name
	case t.Kind == labs.ProbeRedis && c.column == "value":
		return cmp.Or(c.key, c.Name)
	case c.exact:
		return c.with(c.column) + " of row " + c.key
	}
	return c.with(c.column)
}

// String returns a text such as "accounts.balance +100".
func (t *Total) String() string {
	return t.name + " " + strings.Replace("+"+decimal(t.step), "+-", "-", 1)
}
