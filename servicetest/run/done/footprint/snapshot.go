// Package footprint learns what a message leaves in a program's stores when no fault strikes, and finds out how much of
// that a message has. It only computes: package store does the reading.
package footprint

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
)

// TableID identifies a table.
type TableID struct{ Store, Name string }

func (p TableID) with(column string) string { return strings.TrimSuffix(p.Name+"."+column, ".") }

func inOrder[V any](m map[TableID]V) []TableID {
	return slices.SortedFunc(maps.Keys(m), func(a, b TableID) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Store, b.Store))
	})
}

// Snapshot is the content of the stores at one time, with each row assigned to its message.
type Snapshot map[TableID]table

type table struct {
	store.Table
	own      map[string][]store.Row // by the message's number
	shared   []store.Row
	expiring []store.Row     // shared rows with a time to live
	fleeting map[string]bool // the messages that have such a row
}

// Sort assigns the rows to the messages. mentions returns how often a text names each message.
// A message's row that is going to expire is no lasting state, and is left out.
func Sort(tables []store.Table, mentions func(text string) map[string]int) Snapshot {
	s := Snapshot{}
	for _, read := range tables {
		t := table{Table: read, own: map[string][]store.Row{}, fleeting: map[string]bool{}}
		for _, row := range read.Rows {
			times := mentions(strings.Join(slices.AppendSeq(slices.Collect(maps.Keys(row.Values)), maps.Values(row.Values)), " "))
			if !row.Expires {
				t.add(row, times)
				continue
			}
			if len(times) == 0 {
				t.expiring = append(t.expiring, row)
			}
			for number := range times {
				t.fleeting[number] = true
			}
		}
		s[TableID{t.Store, t.Name}] = t
	}
	for s.followReferences() {
	}
	return s
}

// add takes a row that lists several messages for a shared row, in which each mention is a row without values.
func (t *table) add(row store.Row, times map[string]int) {
	if len(times) != 1 {
		t.shared, row = append(t.shared, row), store.Row{}
	}
	for number, n := range times {
		t.own[number] = append(t.own[number], slices.Repeat([]store.Row{row}, n)...)
	}
}

// followReferences gives a message the rows that refer to its rows, and the rows to which only it refers.
// It reports whether it has found any.
func (s Snapshot) followReferences() (found bool) {
	for _, from := range inOrder(s) {
		for _, ref := range s[from].References {
			to := TableID{from.Store, ref.Table}
			found = s.adopt(from, ref.Columns, s[to].owners(ref.To)) || found
			// A merchant belongs to no message, even while a single message refers to it.
			if owners := s[from].owners(ref.Columns); len(owners) > 1 && !slices.Contains(slices.Collect(maps.Values(owners)), "") {
				found = s.adopt(to, ref.To, owners) || found
			}
		}
	}
	return found
}

// owners returns the message for each value of some columns, or "" if several messages have that value.
func (t table) owners(columns []string) map[string]string {
	owners := map[string]string{}
	for number, rows := range t.own {
		for _, row := range rows {
			key := valuesOf(row, columns)
			if earlier, known := owners[key]; known && earlier != number {
				owners[key] = ""
			} else if key != "" && key != "null" {
				owners[key] = number
			}
		}
	}
	return owners
}

func (s Snapshot) adopt(p TableID, columns []string, owners map[string]string) bool {
	t := s[p]
	before := len(t.shared)
	if before == 0 || len(owners) == 0 {
		return false
	}
	t.shared = slices.DeleteFunc(t.shared, func(row store.Row) bool {
		number := owners[valuesOf(row, columns)]
		if number != "" {
			t.own[number] = append(t.own[number], row)
		}
		return number != ""
	})
	s[p] = t
	return len(t.shared) < before
}

func valuesOf(row store.Row, columns []string) string {
	values := make([]string, len(columns))
	for i, column := range columns {
		values[i] = row.Values[column]
	}
	return strings.Join(values, "\x00")
}

// Places returns the tables in which a message has a row.
func (s Snapshot) Places(number string) []TableID {
	return slices.DeleteFunc(inOrder(s), func(p TableID) bool { return s[p].own[number] == nil })
}

// Has reports whether a store was read. An empty name stands for any store.
func (s Snapshot) Has(store string) bool {
	return slices.ContainsFunc(inOrder(s), func(p TableID) bool { return store == "" || p.Store == store })
}

// Partial reports whether a table is too large to be read whole.
func (s Snapshot) Partial() bool {
	return slices.ContainsFunc(inOrder(s), func(p TableID) bool { return s[p].Partial })
}

// trace is what a message has in a table.
type trace struct {
	rows   int
	values map[string]string // by column, with {n} instead of the number; several rows give a sorted list
}

func (t table) traceOf(number string) trace {
	rows, lists := t.own[number], map[string][]string{}
	for _, row := range rows {
		for column, value := range row.Values {
			lists[column] = append(lists[column], strings.ReplaceAll(value, number, scenario.Placeholder))
		}
	}
	tr := trace{len(rows), map[string]string{}}
	for column, list := range lists {
		slices.Sort(list)
		tr.values[column] = strings.Join(list, ", ")
	}
	return tr
}

// Tables names the tables and the collections.
func (s Snapshot) Tables() (names []string) {
	for _, p := range inOrder(s) {
		if t := s[p]; t.Store != "" && t.Kind != scenario.ProbeRedis && t.Kind != scenario.ProbeMock {
			names = append(names, p.Name)
		}
	}
	return names
}
