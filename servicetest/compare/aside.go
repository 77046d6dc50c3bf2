package compare

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/digits"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
)

// Keeps returns a place that holds the body of a message although no message passes through it, such as a table of
// dead letters, or "".
func (n Noise) Keeps(o *Changes, body string) string {
	for _, p := range placesOf(o) {
		holds := func(r store.Row) bool { return store.Holds(r, body) }
		stored := p.Store != "" || o.Tables[p].Kind == scenario.ProbeFile
		if stored && !n.written[slot{TableID: p}] && slices.ContainsFunc(o.Tables[p].After, holds) {
			return p.Name
		}
	}
	return ""
}

// Aside returns the place in which a run keeps the record of an unfinished message, or "". That is a place through which
// no message passes without a fault, or an unusual state in a job queue. A mere mention of the message is not enough.
func (u Usual) Aside(got *Changes, number, body string) string {
	all := got.all()
	for _, p := range all.ids() {
		isUsual := u.hasRecords(p)
		if isUsual && !all[p].InQueue {
			continue
		}
		records := got.recordsOf(all[p], number)
		hasMoved := !isUsual && records != nil && u.hasMovedTo(p, got, number)
		isWhole := func(r store.Row) bool {
			return all[p].InQueue || slices.Contains(got.Moved, r.Values["path"]) || store.Holds(r, body)
		}
		for _, record := range records {
			if !isUsual && (hasMoved || isWhole(record)) {
				return p.Name
			}
			if name := u.asideInQueue(all, p, record); name != "" {
				return name
			}
		}
	}
	return ""
}

// all returns the compared and the exempt tables.
func (o *Changes) all() Tables {
	all := Tables{}
	maps.Copy(all, o.Tables)
	maps.Copy(all, o.Exempt)
	return all
}

// recordsOf returns the lasting rows of a table that mention one message and no other.
func (o *Changes) recordsOf(t Table, number string) (records []store.Row) {
	if !t.isStored() {
		return nil
	}
	for _, r := range t.After {
		if !r.Expires && contains(r, number) && o.soleMention(r) == number {
			records = append(records, r)
		}
	}
	return records
}

// Lags reports whether the messages from some position on have left no row in a table that has one for each earlier message.
func (o *Changes) Lags(from int) bool {
	if from <= 0 || from >= len(o.Numbers) {
		return false
	}
	return slices.ContainsFunc(o.Tables.ids(), func(p TableID) bool {
		has := func(number string) bool { return o.recordsOf(o.Tables[p], number) != nil }
		lacks := func(number string) bool { return !has(number) }
		return !slices.ContainsFunc(o.Numbers[:from], lacks) && !slices.ContainsFunc(o.Numbers[from:], has)
	})
}

// contains rules out most rows cheaply. Each message of a backlog is looked for among the rows of all others.
func contains(r store.Row, text string) bool {
	for column, value := range r.Values {
		if strings.Contains(value, text) || strings.Contains(column, text) {
			return true
		}
	}
	return false
}

func (o *Changes) soleMention(r store.Row) (number string) {
	if len(o.Numbers) == 0 {
		return ""
	}
	shortest := len(slices.MinFunc(o.Numbers, func(a, b string) int { return len(a) - len(b) }))
	for column, value := range r.Values {
		for _, run := range append(digits.All(column, shortest), digits.All(value, shortest)...) {
			if run == number || !slices.Contains(o.Numbers, run) {
				continue
			}
			if number != "" {
				return ""
			}
			number = run
		}
	}
	return number
}

// way returns all looks at the run without a fault.
func (u Usual) way() []*Changes { return append(slices.Clip(u.Path), u.End) }

// hasRecords reports whether records would return any.
func (u Usual) hasRecords(p TableID) bool {
	return slices.ContainsFunc(u.way(), func(look *Changes) bool {
		t := look.all()[p]
		return t.isStored() && slices.ContainsFunc(t.After, func(r store.Row) bool { return !r.Expires && look.soleMention(r) != "" })
	})
}

// records returns the rows that a table has held for a message at any time without a fault.
func (u Usual) records(p TableID) (rows []store.Row) {
	for _, look := range u.way() {
		for _, number := range look.Numbers {
			rows = append(rows, look.recordsOf(look.all()[p], number)...)
		}
	}
	return rows
}

// hasMovedTo reports whether a table has all the columns of another, through which a message only passes, and which it has left.
func (u Usual) hasMovedTo(to TableID, got *Changes, number string) bool {
	for _, look := range u.Path {
		for from, t := range look.all() {
			fits := len(t.Columns) > 1 && store.Within(t.Columns, got.all()[to].Columns)
			if fits && u.passesThrough(from) && len(got.recordsOf(got.all()[from], number)) == 0 {
				return true
			}
		}
	}
	return false
}

func (u Usual) passesThrough(p TableID) bool {
	return u.hasRecords(p) && len(u.End.recordsOf(u.End.Tables[p], u.End.Numbers[0])) == 0
}

// asideInQueue is Aside for the record of a job that stays where it is.
func (u Usual) asideInQueue(all Tables, p TableID, record store.Row) string {
	switch {
	case !all[p].InQueue:
		return ""
	case all[p].Kind == scenario.ProbeRedis:
		return u.unusualList(all, p, record)
	}
	return u.unusualState(p, record)
}

// unusualState names a state that no job has without a fault, such as "failed".
func (u Usual) unusualState(p TableID, record store.Row) string {
	isNoState := func(value string) bool {
		return strings.ContainsAny(value, allDigits+" ") || value == "null" || value == ""
	}
	usual := u.records(p)
	for _, column := range slices.Sorted(maps.Keys(record.Values)) {
		value, states := record.Values[column], []string(nil)
		for _, row := range usual {
			states = append(states, row.Values[column])
		}
		states = slices.Compact(slices.Sorted(slices.Values(states)))
		holdsStates := len(states) > 1 && !slices.ContainsFunc(append(states, value), isNoState)
		if holdsStates && !slices.Contains(states, value) {
			return fmt.Sprintf("%s (%s %s)", p.Name, column, store.Shortened(u.Hide(column, value)))
		}
	}
	return ""
}

// unusualList returns a Redis key that lists the ID at the end of a record's key, and that is never filled without a fault.
func (u Usual) unusualList(all Tables, p TableID, record store.Row) string {
	key := record.Values["key"]
	id := key[strings.LastIndexByte(key, ':')+1:]
	for _, list := range all.ids() {
		hasID := slices.ContainsFunc(all[list].After, func(r store.Row) bool { return !r.Expires && r.Values["value"] == id })
		isUsual := slices.ContainsFunc(u.way(), func(look *Changes) bool { return len(look.all()[list].After) > 0 })
		if list.Store == p.Store && hasID && !isUsual {
			return list.Name
		}
	}
	return ""
}
