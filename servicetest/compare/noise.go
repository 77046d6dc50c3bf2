package compare

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/mqlab/mqlab/internal/digits"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/servicetest/history"
)

// kind says why the tokens of a slot differ between two runs without a fault.
type kind string

const (
	aTime        kind = "a time, compared by its distance from the clock"
	anID         kind = "a generated ID, renamed everywhere"
	aSerial      kind = "an ID from a sequence, renamed everywhere"
	aProcess     kind = "a process ID"
	aSession     kind = "the ID of a connection to the database"
	aTransaction kind = "the ID of a transaction of the database"
	someBytes    kind = "binary, so only its words are compared"
	unstable     kind = "not compared"
)

// mask covers the tokens of a slot. A column may hold an ID in one row and a total in another, so the tokens and the
// rows that were the same in both runs stay uncovered.
type mask struct {
	kind       kind
	sequence   int64 // tells the IDs of two sequences apart
	same, keys map[string]bool
	lengths    []int    // of the tokens that have differed
	random     bool     // see neverRepeat
	fixed      []string // the words of a whole value that have not
}

// admitsID reports whether a token may be one of the generated IDs that the mask was learned from.
func (m mask) admitsID(text string) bool {
	isLikeThem := looksGenerated(text) || slices.Contains(m.lengths, len(text))
	return isLikeThem && len(text) >= shortestID && !m.same[text]
}

// spares reports whether a token or its row was the same in both runs.
func (m mask) spares(r *row, text string) bool {
	return m.same[text] || r.name() != "" && m.keys[r.name()]
}

// Noise is what may differ between two runs. Its methods return a changed copy, so goroutines may share it.
type Noise struct {
	// Exempt reports whether the user lets a column differ.
	Exempt func(p TableID, column string) bool
	// Hide replaces the secrets and the texts of copied rows in a value.
	Hide func(column, value string) string
	// Message is the template of the messages.
	Message string
	// Gaps lists the places that are left out, because they differ without any fault.
	Gaps []history.Gap

	masks         map[slot]mask
	maskedColumns map[slot]bool // the first slots of those with any mask
	uneven        []slot        // without a column for a whole table
	background    background
	restarted     *state           // the idle program after a further start; nil until that is known
	counters      []Counter        // that only supply IDs
	offsets       map[slot]bool    // the columns that hold the offsets of a topic
	written       map[slot]bool    // the columns and the tables that a message changes at any time
	held          map[value]bool   // the values that those rows have at any time
	passing       map[value]bool   // the words that they have only on the way, such as a placeholder for an ID
	seedPlaces    map[TableID]bool // the tables in which the seeds leave rows

	steady map[eventAttribute]bool // whether it has been the same in all runs without a fault
}

// Variation is what mqlab has changed on purpose before the second of two runs.
type Variation struct {
	Sequences []int64 // how far each has moved
	Counters  []Counter
}

// sample is a token of the first run and its counterpart in the second.
type sample struct{ plain, varied, key string }

func (x sample) isSame() bool { return x.plain == x.varied }

// maskOf returns a mask without its kind.
func maskOf(samples []sample) mask {
	m := mask{same: map[string]bool{}, keys: map[string]bool{}}
	for _, x := range samples {
		if x.isSame() {
			m.same[x.plain], m.keys[x.key] = true, true
		} else {
			m.lengths = append(m.lengths, len(x.plain), len(x.varied))
		}
	}
	m.lengths = slices.Compact(slices.Sorted(slices.Values(m.lengths)))
	return m
}

// Learn adds what differs between two runs of the same messages without a fault.
func (n Noise) Learn(plain, varied *Changes, v Variation) Noise {
	if n.counters == nil {
		n.counters = v.Counters
	}
	for _, c := range v.Counters {
		v.Sequences = append(slices.Clip(v.Sequences), c.By)
	}
	all := n.samples(plain, varied)
	masks := wholeMasks(all)
	for s, samples := range all {
		differing := slices.DeleteFunc(slices.Clone(samples), sample.isSame)
		if _, known := n.masks[s]; len(differing) == 0 || known {
			continue
		}
		m := maskOf(samples)
		m.kind, m.sequence = classify(s, differing, plain, varied, v.Sequences)
		if isSmall := m.kind == aSession || m.kind == aTransaction; isSmall && len(m.same) > 0 { // the column holds other numbers too, and the IDs may be as small
			m.kind = unstable
		}
		m.random = m.kind == anID && len(m.same) == 0 && neverRepeat(differing)
		masks[s] = m
		if x := differing[0]; m.kind == unstable {
			n.addGap(s.with(s.column), n.describeUnstable(s, x))
		}
	}
	maps.Copy(masks, n.masks)
	n.masks, n.maskedColumns = masks, map[slot]bool{}
	for s := range masks {
		n.maskedColumns[slot{TableID: s.TableID, column: s.column}] = true
	}
	n.steady = n.steadyMetadata(plain, varied)
	for _, d := range n.Compare(plain, varied, nil) {
		if !d.counter {
			n.uneven = append(slices.Clip(n.uneven), d.at)
			n.addGap(d.Place, "two runs without a fault differ: "+d.Text)
		}
	}
	return n
}

func (n Noise) describeUnstable(s slot, x sample) string {
	const differs = "it differs between two runs without a fault"
	if n.Hide(s.column, x.plain) != x.plain || n.Hide(s.column, x.varied) != x.varied { // placeholders would explain nothing
		return differs
	}
	return fmt.Sprintf("%s (%s and %s)", differs, x.plain, x.varied)
}

func (n *Noise) addGap(place, why string) {
	i, known := slices.BinarySearchFunc(n.Gaps, place, func(g history.Gap, place string) int { return cmp.Compare(g.Place, place) })
	if !known {
		n.Gaps = slices.Insert(slices.Clone(n.Gaps), i, history.Gap{Place: place, Why: why, Counts: true})
	}
}

// samples pairs the rows of two runs, and then their tokens.
func (n Noise) samples(plain, varied *Changes) map[slot][]sample {
	all, a, b := map[slot][]sample{}, n.stateOf(plain, plain), n.stateOf(varied, varied)
	for p, rows := range a.rows {
		pairs, _, _ := pairUp(rows, b.rows[p])
		varying := varyingColumns(pairs)
		for _, pair := range pairs {
			if n.isCounter(pair[0]) {
				continue
			}
			for column := range pair[0].masked {
				if !varying[moment.General(column)] {
					continue
				}
				x, whole := sample{pair[0].Values[column], pair[1].Values[column], pair[0].name()}, wholeSlot(p, column)
				addSamples(all, firstSlot(p, column), x.key, tokensOf(x.plain), tokensOf(x.varied))
				if x.plain != x.varied && !a.namesMessage(x.plain) && !store.IsBinary(pair[0].Row) {
					all[whole] = append(all[whole], x)
				}
			}
		}
	}
	return all
}

// varyingColumns returns the general names of the columns in which any two rows differ. The others need no mask.
func varyingColumns(pairs [][2]*row) map[string]bool {
	varying := map[string]bool{}
	for _, pair := range pairs {
		for column, value := range pair[0].Values {
			if value != pair[1].Values[column] {
				varying[moment.General(column)] = true
			}
		}
	}
	return varying
}

func addSamples(to map[slot][]sample, s slot, key string, plain, varied []token) {
	if len(plain) != len(varied) {
		return
	}
	for i, t := range plain {
		to[s] = append(to[s], sample{t.text, varied[i].text, key})
		s = s.next(t, t.text != varied[i].text)
	}
}

func classify(s slot, samples []sample, plain, varied *Changes, sequences []int64) (_ kind, sequence int64) {
	every := func(holds func(sample) bool) bool {
		return !slices.ContainsFunc(samples, func(x sample) bool { return !holds(x) })
	}
	inBoth := func(holds func(*Changes, string) bool) bool {
		return every(func(x sample) bool { return holds(plain, x.plain) && holds(varied, x.varied) })
	}
	followsClock := func(x sample) bool {
		a, isTime := timeOf(x.plain, plain.Began)
		b, alsoTime := timeOf(x.varied, varied.Began)
		return isTime && alsoTime && sameDistance(a, b, plain.whole(), varied.whole())
	}
	switch shift := shiftOf(samples); {
	case s.column == bytesColumn:
		return someBytes, 0
	case s.column == "content" && slices.ContainsFunc(plain.Tables[s.TableID].After, store.IsBinary): // a digest is no ID
		return unstable, 0
	case every(followsClock):
		return aTime, 0
	case inBoth((*Changes).namesProcess):
		return aProcess, 0
	case slices.Contains(sequences, shift):
		return aSerial, shift
	case inBoth((*Changes).isSession):
		return aSession, 0
	case inBoth((*Changes).isTransaction):
		return aTransaction, 0
	case slices.ContainsFunc(samples, func(x sample) bool { return looksGenerated(x.plain) && looksGenerated(x.varied) }):
		return anID, 0
	case neverRepeat(samples):
		return anID, 0
	}
	return unstable, 0
}

// shiftOf returns how far the lowest number of a slot has moved, or 0. Rows that differ only in their IDs may have been
// paired in any way, so a single pair would not tell.
func shiftOf(samples []sample) int64 {
	var plain, varied []int64
	for _, x := range samples {
		a, isSerial := serialOf(x.plain)
		b, alsoSerial := serialOf(x.varied)
		if !isSerial || !alsoSerial {
			return 0
		}
		plain, varied = append(plain, a), append(varied, b)
	}
	return slices.Min(varied) - slices.Min(plain)
}

func (o *Changes) namesProcess(text string) bool {
	return slices.ContainsFunc(digits.All(text, 1), func(number string) bool {
		id, err := strconv.Atoi(number)
		return err == nil && slices.Contains(o.Processes, id)
	})
}

func (o *Changes) isSession(text string) bool {
	id, err := strconv.Atoi(text)
	return err == nil && slices.Contains(o.Sessions, id)
}

func (o *Changes) isTransaction(text string) bool {
	id, err := strconv.ParseInt(text, 10, 64)
	return err == nil && slices.ContainsFunc(o.Writes, func(w store.Writes) bool { return w.Transactions && id >= w.Saved && id < w.Now })
}

// sameDistance reports whether two times may be equally far from the clock, at some moment of their runs. Two dates
// may differ only if a day has ended in between, and likewise whole hours and minutes.
func sameDistance(a, b time.Time, runOfA, runOfB span) bool {
	const slack = 2 * time.Second
	later := b.Sub(a)
	_, local := runOfA.Began.Zone()
	for _, unit := range []time.Duration{time.Second, time.Minute, time.Hour, day} {
		for _, zone := range []time.Duration{0, time.Duration(local) * time.Second} {
			between := func(from, to time.Time) time.Duration {
				return to.Add(zone).Truncate(unit).Sub(from.Add(zone).Truncate(unit))
			}
			least, most := between(runOfA.Ended, runOfB.Began), between(runOfA.Began, runOfB.Ended)
			if later%unit == 0 && later >= least-slack && later <= most+slack {
				return true
			}
		}
	}
	return later == 0
}

// Masks describes what is not compared literally.
func (n Noise) Masks() (lines []string) {
	for s, m := range n.masks {
		if m.kind != unstable {
			lines = append(lines, s.String()+" is "+string(m.kind))
		}
	}
	for a, steady := range n.steady {
		if !steady {
			lines = append(lines, a.String()+" differs from run to run")
		}
	}
	for s := range n.offsets {
		lines = append(lines, s.String()+" is an offset in the topic")
	}
	for _, c := range n.counters {
		lines = append(lines, c.Name+" is a counter that supplies IDs")
	}
	for p := range n.background {
		lines = append(lines, "what changes in "+p.Name+" without any message")
	}
	return slices.Compact(slices.Sorted(slices.Values(lines)))
}

func (s slot) String() string {
	switch {
	case s.column == bytesColumn:
		return "the body of " + s.Name
	case s.isEvents():
		return s.column + " in " + s.Name
	}
	return s.with(s.column)
}
