package compare

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/internal/digits"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/sandbox/store"
)

// row is a row with its noise masked.
type row struct {
	store.Row
	place     TableID
	metadata  Metadata
	was       map[string]string  // the values in the snapshot; nil for a new row
	untouched bool               // the run has left it as it was, or as its seed has made it
	masked    map[string]string  // the compared columns
	text      string             // all of masked
	tokens    map[string][]token // of masked, as far as they were needed
	ids       []marked[string]
	times     []marked[time.Time]
	mentions  []string // the numbers of messages
	owner     string   // the only message that it mentions, or to whose rows it is linked
}

// marked is a masked token.
type marked[T any] struct {
	slot   slot
	column string
	value  T
}

// name returns the key of a row that stands for the same thing in each run, or "".
func (r *row) name() string {
	if _, isSerial := store.AmountOf(r.Key); isSerial {
		return ""
	}
	return moment.General(r.Key)
}

// state holds, as of the end of a run, each row that this run or another has changed.
type state struct {
	*Changes
	rows    map[TableID][]*row
	byID    map[string][]*row
	numbers numberSet
}

// numberSet holds the numbers of the messages in two runs.
type numberSet struct {
	has      map[string]bool
	shortest int
}

func numbersOf(runs ...*Changes) numberSet {
	s := numberSet{has: map[string]bool{}, shortest: math.MaxInt32}
	for _, o := range runs {
		for _, number := range o.Numbers {
			s.has[number], s.shortest = true, min(s.shortest, len(number))
		}
	}
	return s
}

// in returns the numbers that a text mentions.
func (s numberSet) in(text string) []string {
	return slices.DeleteFunc(digits.All(text, s.shortest), func(n string) bool { return !s.has[n] })
}

func (s *state) namesMessage(text string) bool { return len(s.numbers.in(text)) > 0 }

func (s *state) all() (rows []*row) {
	for _, t := range s.rows {
		rows = append(rows, t...)
	}
	return rows
}

// stateOf prepares a run for its comparison with another.
func (n Noise) stateOf(o, other *Changes) *state {
	s := &state{Changes: o, rows: map[TableID][]*row{}, byID: map[string][]*row{}, numbers: numbersOf(o, other)}
	m := masker{Noise: n, run: o, numbers: s.numbers, shifted: !slices.Equal(o.Offsets, other.Offsets)}
	for _, p := range placesOf(o, other) {
		if slices.Contains(n.uneven, slot{TableID: p}) {
			continue
		}
		for _, r := range rowsOf(p, o.Tables[p], other.Tables[p]) {
			m.mask(r)
			if !n.background.adds(r) {
				s.rows[p] = append(s.rows[p], r)
			}
		}
	}
	s.link()
	return s
}

// rowsOf returns the new and the changed rows of a table, and those that only the other run has changed or removed.
func rowsOf(p TableID, t, other Table) (rows []*row) {
	was := map[string]map[string]string{}
	for _, r := range t.Before {
		was[r.Key] = r.Values
	}
	delete(was, "")
	for _, r := range t.After {
		rows = append(rows, &row{Row: r, place: p, was: was[r.Key]})
	}
	for i, m := range t.Metadata {
		rows[i].metadata = m
	}
	changed := map[string]bool{}
	for _, r := range other.After {
		changed[r.Key] = true
	}
	for _, r := range store.Without(other.Before, t.Before) {
		rows = append(rows, &row{Row: r, place: p, untouched: true})
		if r.Key != "" && changed[r.Key] {
			rows[len(rows)-1].was = r.Values
		}
	}
	return rows
}

// link indexes the rows by their generated IDs, and gives a row without a number to the message whose ID it shares.
func (s *state) link() {
	for _, r := range s.all() {
		for _, id := range r.ids {
			s.byID[id.value] = append(s.byID[id.value], r)
		}
	}
	for found := true; found; {
		found = false
		for _, id := range slices.Sorted(maps.Keys(s.byID)) {
			owners := ownersOf(s.byID[id])
			for _, r := range s.byID[id] {
				if len(owners) == 1 && r.owner == "" {
					r.owner, found = owners[0], true
				}
			}
		}
	}
}

func ownersOf(rows []*row) (owners []string) {
	for _, r := range rows {
		if r.owner != "" && !slices.Contains(owners, r.owner) {
			owners = append(owners, r.owner)
		}
	}
	return owners
}

// masker applies the noise to the rows of a run.
type masker struct {
	Noise
	run     *Changes
	numbers numberSet
	shifted bool // the topic has got other records than in the other run
}

func (m masker) mask(r *row) {
	r.masked = make(map[string]string, len(r.Values))
	var text strings.Builder
	for _, column := range slices.Sorted(maps.Keys(r.Values)) {
		r.mentions = append(append(r.mentions, m.numbers.in(column)...), m.numbers.in(r.Values[column])...)
		switch s := firstSlot(r.place, column); {
		case m.Exempt(r.place, column), slices.Contains(m.uneven, s), m.background.changes(r, column):
		case m.shifted && m.offsets[s]:
		default:
			r.masked[column] = m.maskValue(r, column)
			writeField(&text, column)
			writeField(&text, r.masked[column])
		}
	}
	r.text = text.String()
	if distinct := slices.Compact(slices.Sorted(slices.Values(r.mentions))); len(distinct) == 1 {
		r.owner = distinct[0]
	}
}

// writeField adds a text that no other sequence of texts can imitate.
func writeField(to *strings.Builder, text string) {
	const separator = "\x01"
	to.WriteString(strings.ReplaceAll(text, separator, separator+separator))
	to.WriteString(separator + ",")
}

func (m masker) maskValue(r *row, column string) string {
	if m.coversWhole(r, column) {
		return "\x00[]"
	}
	var masked strings.Builder
	value, done, s := r.Values[column], 0, firstSlot(r.place, column)
	if !m.maskedColumns[s] && !mayHaveTime(value) {
		return value
	}
	for _, t := range tokensOf(value) {
		covered := m.cover(r, s, column, t.text)
		if covered {
			fmt.Fprintf(&masked, "%s\x00%s", value[done:t.from], m.numbers.in(t.text))
			done = t.to
		}
		s = s.next(t, covered)
	}
	return masked.String() + value[done:]
}

// cover reports whether a token is masked, and keeps it for the checks of times and IDs.
func (m masker) cover(r *row, s slot, column, text string) bool {
	mask := m.masks[s]
	if t, isTime := timeOf(text, m.run.Began); isTime && (mask.kind == aTime || m.isToday(t)) {
		r.times = append(r.times, marked[time.Time]{s, column, t})
		return true
	}
	switch mask.kind {
	case anID:
		if !mask.admitsID(text) || m.isPlaceholder(r, column, text) {
			return false
		}
		r.ids = append(r.ids, marked[string]{s, column, cmp.Or(uuid().FindString(text), text)})
	case aSerial:
		serial, isSerial := serialOf(text)
		if !isSerial || mask.spares(r, text) {
			return false
		}
		r.ids = append(r.ids, marked[string]{s, column, fmt.Sprint(mask.sequence, " ", serial)})
	case aProcess:
		return m.run.namesProcess(text)
	case aSession:
		return m.run.isSession(text)
	case aTransaction:
		return m.run.isTransaction(text)
	case "", aTime:
		return false
	}
	return true
}

// isToday reports whether a time is a day or an hour of the run. Two references seldom differ in those.
func (m masker) isToday(t time.Time) bool {
	coarse := t.Equal(t.Truncate(time.Hour))
	return coarse && t.After(m.run.Began.Add(-2*day)) && t.Before(m.run.Ended.Add(day)) // in any time zone
}
