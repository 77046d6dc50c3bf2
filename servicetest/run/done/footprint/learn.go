package footprint

import (
	"maps"
	"slices"

	"github.com/mqlab/mqlab/sandbox/store"
)

// Single is the way of a single message without a fault.
type Single struct {
	Number string
	// Looks begins with a look before the message and ends with a look after its work. Between them there may be
	// a look before each of its changes.
	Looks  []Snapshot
	Seeded Snapshot // after the message's seed, or nil
}

func (s Single) before() Snapshot { return s.Looks[0] }
func (s Single) after() Snapshot  { return s.Looks[len(s.Looks)-1] }

// Baseline is what the runs without a fault have shown.
type Baseline struct {
	Numbers []string // of all messages so far
	Singles []Single // at least one
	Settled Snapshot
	Idle    *Idle
	// Exempt reports whether a column may differ, or with an empty column a whole table.
	Exempt func(p TableID, column string) bool
}

// Footprint is what a message leaves in its own rows.
type Footprint struct {
	// confirmed is set once a second start has shown which values are stable.
	confirmed bool

	baseline Baseline
	parts    map[TableID]*part
	free     map[TableID]bool        // the tables that are not compared, or only as a part of another
	usual    map[TableID][]store.Row // the rows that a table has held for a message at any time of its way
	filled   map[TableID]bool        // the tables that have had any row on that way
	transit  []TableID               // the tables that a message has left again by the end of its work, such as an inbox
}

// part is the footprint in one table.
type part struct {
	trace
	blank   trace           // before the work
	also    []TableID       // the other tables in which the rows may be
	ages    bool            // the program removes or changes old rows
	unseen  map[string]bool // the messages from before the first look at a large table
	reached map[string]bool // the messages that have had this part, and whether they had it at the latest look
}

// Learn returns the footprint.
func Learn(b Baseline) *Footprint {
	f := &Footprint{baseline: b, parts: map[TableID]*part{}, free: map[TableID]bool{}}
	f.usual, f.filled = b.way()
	f.transit = b.transit()
	var uneven []TableID
	for _, p := range inOrder(b.Settled) {
		switch least, most := b.rows(p); {
		case most == 0 && b.Singles[0].Seeded[p].own[b.Singles[0].Number] == nil: // the work may be to remove a row
		case b.Exempt(p, ""), b.Idle.restless(facet{TableID: p, own: true}), least == 0 && b.pooled(p):
			f.free[p] = true
		case least == most:
			f.parts[p] = b.partIn(p)
		default:
			uneven, f.free[p] = append(uneven, p), true
		}
	}
	if uneven == nil {
		return f
	}
	// Each message may have its rows in one of several shards.
	if least, most := b.rows(uneven...); least == most {
		f.parts[uneven[0]] = &part{trace: trace{rows: most}, also: uneven[1:], reached: map[string]bool{}}
	}
	return f
}

// visible returns the messages whose rows a table shows.
func (b Baseline) visible(p TableID) []string {
	if b.Settled[p].Partial {
		return b.Numbers[slices.Index(b.Numbers, b.Singles[0].Number):]
	}
	return b.Numbers
}

// rows returns the range of the number of rows that a message has in some tables together.
func (b Baseline) rows(places ...TableID) (least, most int) {
	var counts []int
	for _, number := range b.visible(places[0]) {
		counts = append(counts, b.Settled.rows(number, places))
	}
	return slices.Min(counts), slices.Max(counts)
}

func (s Snapshot) rows(number string, places []TableID) (n int) {
	for _, p := range places {
		n += len(s[p].own[number])
	}
	return n
}

// pooled reports whether each message takes over the row of an earlier one, as in a column last_order.
func (b Baseline) pooled(p TableID) bool {
	return !slices.ContainsFunc(b.Singles, func(s Single) bool {
		return s.after()[p].own[s.Number] == nil || len(s.after()[p].own) > len(s.before()[p].own)
	})
}

func (b Baseline) partIn(p TableID) *part {
	t, single := b.Settled[p], b.Singles[0]
	pt := &part{
		trace: t.traceOf(single.Number), blank: single.Seeded[p].traceOf(single.Number),
		unseen: map[string]bool{}, reached: map[string]bool{},
	}
	maps.DeleteFunc(pt.values, func(column, value string) bool {
		return b.Exempt(p, column) || isTime(value) || b.Idle.restless(facet{p, column, true})
	})
	for _, number := range b.Numbers {
		if pt.unseen[number] = !slices.Contains(b.visible(p), number); !pt.unseen[number] {
			pt.mask(t.traceOf(number))
		}
	}
	return pt
}

func (pt *part) mask(other trace) {
	maps.DeleteFunc(pt.values, func(column, value string) bool { return other.values[column] != value })
}

// Confirm masks the values that differ for a message of another instance, such as the name of an owner.
// A message whose work is missing shows nothing.
func (f *Footprint) Confirm(s Snapshot, number string) {
	if f.Compare(s, number).Times != 1 {
		return
	}
	for p, pt := range f.parts {
		if got := s[p].traceOf(number); got.rows == pt.rows {
			pt.mask(got)
		}
	}
	f.confirmed = true
}

// Age looks at the messages that no fault has touched. If their rows have moved to another table, any row may.
// If their rows have gone or changed in a calm time, the program cleans that table up.
func (f *Footprint) Age(s Snapshot, untouched []string, calm bool) {
	for p, pt := range f.parts {
		for _, number := range untouched {
			if pt.unseen[number] || !pt.reached[number] && s[p].own[number] != nil {
				continue
			}
			if _, times := f.compareIn(s, p, number); times > 0 {
				continue
			}
			elsewhere := f.strays(s, number)
			isOnTheWay := func(other TableID) bool { return len(f.usual[other]) > 0 }
			if _, had := pt.reached[number]; !had && slices.ContainsFunc(elsewhere, isOnTheWay) { // the message is not done yet
				continue
			}
			if len(elsewhere) == 1 && s.rows(number, slices.Concat(elsewhere, pt.also, []TableID{p})) == pt.rows {
				pt.also, f.free[elsewhere[0]] = append(pt.also, elsewhere[0]), true
			} else if calm && pt.reached[number] {
				pt.ages = true
			}
		}
	}
}

// Places returns the tables of the footprint.
func (f *Footprint) Places() []TableID { return inOrder(f.parts) }

// Rows counts a message's rows in the tables of the footprint.
func (f *Footprint) Rows(s Snapshot, number string) int { return s.rows(number, inOrder(f.parts)) }

// HasRows reports whether the program works on rows that belong to a single message.
func (f *Footprint) HasRows() bool {
	return slices.ContainsFunc(f.Places(), func(p TableID) bool { return f.parts[p].begun(f.parts[p].trace) })
}
