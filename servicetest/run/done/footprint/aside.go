package footprint

import (
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
)

// Message is what IsAside must know of a message.
type Message struct {
	Number, Body string
	Moved        func(path string) bool // the program has renamed a file to this path
	InQueue      func(TableID) bool     // the table belongs to a job queue
}

// IsAside reports whether the program keeps an unfinished message in a place through which no message passes without a
// fault. That place must hold the message's body or its moved record. A mere mention is not enough.
func (f *Footprint) IsAside(s Snapshot, m Message) bool {
	for _, p := range s.Places(m.Number) {
		for _, row := range s[p].own[m.Number] {
			whole := store.Holds(row, m.Body) || m.Moved(row.Key) || m.InQueue(p) || f.moved(s, p, m.Number)
			if whole && f.usual[p] == nil || m.InQueue(p) && f.inQueue(s, p, row) {
				return true
			}
		}
	}
	return false
}

// way returns the rows that each table has held for a message at any time without a fault, and the tables that were filled.
func (b Baseline) way() (usual map[TableID][]store.Row, filled map[TableID]bool) {
	usual, filled = map[TableID][]store.Row{}, map[TableID]bool{}
	for _, single := range b.Singles {
		for i, look := range append(slices.Clip(single.Looks), b.Settled) {
			for p, t := range look {
				usual[p] = append(usual[p], t.own[single.Number]...)
				filled[p] = filled[p] || i < len(single.Looks) && len(t.Rows) > 0
			}
		}
	}
	return usual, filled
}

// moved reports whether a table has all the columns of another, through which a message passes and which it has left.
func (f *Footprint) moved(s Snapshot, to TableID, number string) bool {
	return slices.ContainsFunc(inOrder(s), func(from TableID) bool {
		t := s[from]
		return len(t.Columns) > 1 && store.Within(t.Columns, s[to].Columns) && t.own[number] == nil && f.parts[from] == nil && f.usual[from] != nil
	})
}

// inQueue is IsAside for the record of a job that stays where it is. The queue gives the record an unusual state,
// or lists its ID in an unusual place.
func (f *Footprint) inQueue(s Snapshot, p TableID, record store.Row) bool {
	if s[p].Kind == scenario.ProbeRedis {
		return f.inUnusualList(s, p, record)
	}
	for _, column := range slices.Sorted(maps.Keys(record.Values)) {
		states := map[string]bool{}
		for _, row := range f.usual[p] {
			states[row.Values[column]] = true
		}
		value := record.Values[column]
		noState := func(v string) bool { return strings.ContainsAny(v, "0123456789 ") || v == "null" || v == "" }
		if len(states) > 1 && !states[value] && !slices.ContainsFunc(slices.AppendSeq([]string{value}, maps.Keys(states)), noState) {
			return true
		}
	}
	return false
}

// inUnusualList reports whether a Redis key that was never filled without a fault lists the ID at the end of a record's key.
func (f *Footprint) inUnusualList(s Snapshot, p TableID, record store.Row) bool {
	key := record.Values["key"]
	lists := func(row store.Row) bool { return row.Values["value"] == key[strings.LastIndexByte(key, ':')+1:] }
	for _, list := range inOrder(s) {
		if list.Store == p.Store && slices.ContainsFunc(s[list].shared, lists) && !f.filled[list] {
			return true
		}
	}
	return false
}
