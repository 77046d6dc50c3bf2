package compare

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
)

// Difference is a way in which a run differs from its reference.
type Difference struct {
	history.Difference
	Number  string // of the message to which it belongs, or ""
	Weight  Weight
	Follows bool // from a clearer difference
	Record  bool // the place holds work, but this row may only record a failure
	// MayCompensate is set for a whole row that only a failure writes. Even a count of attempts looks like a refund of one piece.
	MayCompensate bool

	at      slot // without a column for a whole row
	unused  bool // the reference has left the table as it was
	unusual bool // a stored value that no message has at any time without a fault
	empty   bool // the column has no value
	counter bool
	guessed bool // nothing shows whether a value is too much or too little
}

// Weight says what a difference means for the verdict.
type Weight int

// The weights.
const (
	Harmful     Weight = iota
	Doubtful           // it may be work or not, like a missing key that expires
	Bookkeeping        // only the handling of an error writes there, or a counter of IDs has a gap
)

// comparison is one call to Compare.
type comparison struct {
	Noise
	want, got *state
	seeded    map[TableID][]*row
	found     []Difference
	tallies   map[TableID]*tally
}

// Compare lists how a run differs from its reference. seeded is the run with the seeds alone, and may be nil. It only
// tells undone work from surplus work.
func (n Noise) Compare(reference, got, seeded *Changes) []Difference {
	c := &comparison{Noise: n, want: n.stateOf(reference, got), got: n.stateOf(got, reference)}
	if seeded != nil {
		c.seeded = n.stateOf(seeded, &Changes{Numbers: got.Numbers}).rows
	}
	places := placesOf(reference, got)
	for _, p := range places {
		c.compareRows(p)
	}
	for _, p := range places {
		if !c.isHarmed(p) {
			c.compareMasked(p)
		}
		if !c.isHarmed(p) {
			c.compareMetadata(p)
		}
	}
	c.comparePuts()
	return ordered(c.found)
}

func (c *comparison) isHarmed(p TableID) bool {
	return slices.ContainsFunc(c.found, func(d Difference) bool { return d.at.TableID == p && d.Weight == Harmful })
}

// Lacking lists the work that a message has left in a place in one run without a fault, and not at all in another. It lists
// nothing if the latter has no trace of any message.
func (n Noise) Lacking(with, without *Changes) []Difference {
	n.uneven = nil
	c := &comparison{Noise: n, want: n.stateOf(with, without), got: n.stateOf(without, with)}
	if ownersOf(c.got.all()) == nil {
		return nil
	}
	for _, p := range placesOf(with) {
		done := ownersOf(c.got.rows[p])
		for _, r := range c.want.rows[p] {
			isWork := r.owner != "" && !r.untouched && !r.Expires
			if isWork && !slices.Contains(done, r.owner) && !c.hasOtherWork(r.owner) {
				c.addMissing(r)
			}
		}
	}
	return ordered(c.found)
}

// hasOtherWork reports whether a message has left something in a place where it has nothing in the reference. Its work
// may then have gone elsewhere, as with a random name or shard.
func (c *comparison) hasOtherWork(number string) bool {
	return slices.ContainsFunc(c.got.all(), func(r *row) bool {
		return r.owner == number && !slices.Contains(ownersOf(c.want.rows[r.place]), number)
	})
}

// Count counts the differences of a weight.
func Count(differences []Difference, w Weight) (count int) {
	for _, d := range differences {
		if d.Weight == w {
			count++
		}
	}
	return count
}

// ordered puts the clearest differences first. A value that is merely different, such as a running balance, follows
// from those.
func ordered(found []Difference) []Difference {
	rank := func(d Difference) int {
		switch {
		case d.guessed:
			return 2
		case d.at.column != "":
			return 1
		}
		return 0
	}
	slices.SortStableFunc(found, func(a, b Difference) int { return cmp.Or(int(a.Weight-b.Weight), rank(a)-rank(b)) })
	for i := range found {
		if found[i].guessed && !found[0].guessed {
			found[i].Follows = found[i].Weight == found[0].Weight
		}
	}
	return slices.CompactFunc(found, func(a, b Difference) bool {
		a.Want, a.Got = b.Want, b.Got // the text counts the rows, and the first one serves as an example
		return a == b
	})
}

func (c *comparison) table(p TableID) Table {
	if t, changed := c.got.Tables[p]; changed {
		return t
	}
	return c.want.Tables[p]
}

func (c *comparison) compareRows(p TableID) {
	t := c.table(p)
	want, got := c.withoutSecondItems(p)
	pairs, missing, extra := pairUp(unmatched(want, got, t.Repeats), unmatched(got, want, t.Repeats))
	for _, pair := range pairs {
		c.compareValues(pair[0], pair[1])
	}
	for _, r := range missing {
		c.addMissing(r)
	}
	for _, r := range extra {
		if !t.Retries {
			c.addExtra(r)
		}
	}
}

// seedOf returns the row that a seed has made for the same message, or nil.
func (c *comparison) seedOf(r *row) *row {
	pairs, _, _ := pairUp([]*row{r}, c.seeded[r.place])
	if pairs == nil {
		return nil
	}
	return pairs[0][1]
}

func (c *comparison) untouched(r *row) bool {
	return r.untouched || slices.ContainsFunc(c.seeded[r.place], func(seed *row) bool { return seed.text == r.text })
}

func (c *comparison) addMissing(r *row) {
	if r.untouched && r.hasExpiredIn(c.got) {
		return
	}
	d := c.differenceAt(r, "", c.describeCount(r, false))
	usedUp := len(c.want.Tables[r.place].Before) > 0 // as a coupon from a pool is
	d.Surplus = r.untouched && usedUp
	if r.Expires && !c.got.hasKey(r) && c.want.hasLasting() {
		d.Weight = Doubtful
	}
	if !c.repeats(d) {
		d.Want = c.describeRow(r)
		c.found = append(c.found, d)
	}
}

// repeats reports whether the latest difference says the same, but for its example.
func (c *comparison) repeats(d Difference) bool {
	if len(c.found) == 0 {
		return false
	}
	latest := c.found[len(c.found)-1]
	latest.Want, latest.Got = d.Want, d.Got
	return latest == d
}

func (c *comparison) addExtra(r *row) {
	d := c.differenceAt(r, "", c.describeCount(r, true))
	d.Surplus = !c.untouched(r)
	if want, got := c.counts(r); want > 0 {
		each := want
		if !c.countsByMessage(r) {
			each = max(1, want/max(1, len(c.want.Numbers)))
		}
		d.Times = 1 + (got-want+each-1)/each
	}
	switch kind := c.table(r.place).Kind; {
	case r.untouched && r.hasExpiredIn(c.want), c.isLeftoverLock(r, d):
		return
	case !d.Surplus, kind == scenario.ProbeSent, kind == scenario.ProbeMock:
	case c.want.rows[r.place] == nil && c.background.resembles(r): // such as the checkpoint of a later start
		d.Weight = Doubtful
	case !d.unused, c.seedPlaces[r.place]:
	case kind == scenario.ProbeFile:
		if c.isTemporary(r) {
			return
		}
		d.Weight = Doubtful
	case !c.written[d.at]:
		d.Weight, d.MayCompensate = Bookkeeping, true
	}
	if !c.repeats(d) {
		d.Got = c.describeRow(r)
		c.found = append(c.found, d)
	}
}

// hasExpiredIn reports whether the mere length of a run may have removed a row.
func (r *row) hasExpiredIn(run *state) bool { return r.Expires && !r.Until.After(run.Ended) }

// isLeftoverLock reports whether an extra row is a lock that its dead owner could not release. A key from the snapshot
// or from a seed is none, because the run has not made it.
func (c *comparison) isLeftoverLock(r *row, d Difference) bool {
	isMadeByRun := !r.untouched && r.was == nil && !c.seedPlaces[r.place]
	return r.Expires && d.unused && isMadeByRun
}

// InCounter reports whether a difference is in a counter that supplies IDs.
func (d Difference) InCounter() bool { return d.counter }

func (s *state) hasKey(r *row) bool {
	return slices.ContainsFunc(s.rows[r.place], func(o *row) bool { return o.masked["key"] == r.masked["key"] })
}

func (s *state) hasLasting() bool {
	return slices.ContainsFunc(s.all(), func(r *row) bool { return !r.Expires })
}

func (c *comparison) differenceAt(r *row, column, text string) Difference {
	_, used := c.want.Tables[r.place]
	return Difference{
		Difference: history.Difference{Place: r.place.with(moment.General(column)), Text: text, Whole: column == ""},
		Number:     r.owner, at: firstSlot(r.place, column), unused: !used,
	}
}

func (c *comparison) compareValues(want, got *row) {
	columns := slices.AppendSeq(slices.Collect(maps.Keys(want.masked)), maps.Keys(got.masked))
	for _, column := range slices.Compact(slices.Sorted(slices.Values(columns))) {
		if want.masked[column] != got.masked[column] {
			c.addValue(want, got, column)
		}
	}
}

func (c *comparison) addValue(want, got *row, column string) {
	text, usual, is := c.describeValue(want, got, column)
	d := c.differenceAt(got, column, text)
	d.Number, d.Want, d.Got = cmp.Or(d.Number, want.owner), usual, is
	was := want.was
	if seed := c.seedOf(want); seed != nil {
		was = seed.Values
	}
	d.Surplus, d.guessed = direction(want, got, was, column)
	d.Replaced = !strings.Contains(moment.General(got.masked[column]), moment.General(want.masked[column]))
	stored := c.table(got.place).isStored()
	d.empty = blank(got.Values[column])
	d.unusual = stored && !d.empty && !c.held[valueOf(got, column)]
	d.counter, d.Times = c.isCounter(got), timesOf(was[column], want.Values[column], got.Values[column], want.mentions != nil)
	if unwritten := !c.written[d.at] && !want.writes(column, want.Values[column]); stored && unwritten || d.counter && d.Surplus {
		d.Weight = Bookkeeping
	}
	if column == store.ExpiryColumn && want.Expires && got.Expires { // many programs add a random jitter
		d.Weight = Doubtful
	}
	c.found = append(c.found, d)
}

// timesOf returns how often a message's own amount has been added, or 0 if that is unknown.
func timesOf(was, want, got string, own bool) int {
	from, _ := store.AmountOf(was)
	usual, _ := store.AmountOf(want)
	is, _ := store.AmountOf(got)
	if times := (is - from) / (usual - from); own && usual != from && times == math.Round(times) {
		return int(times)
	}
	return 0
}

// direction reports whether a value has gone further than in the reference. was is nil for a new row.
func direction(want, got *row, was map[string]string, column string) (surplus, guessed bool) {
	from, _ := store.AmountOf(was[column])
	usual, isAmount := store.AmountOf(want.Values[column])
	is, alsoAmount := store.AmountOf(got.Values[column])
	switch {
	case was != nil && got.Values[column] == was[column]:
		return false, false
	case was != nil && want.Values[column] == was[column]:
		return true, false
	case isAmount && alsoAmount:
		return usual == from || (is-from)/(usual-from) > 1, was == nil
	case len(got.mentions) != len(want.mentions):
		return len(got.mentions) > len(want.mentions), false
	}
	a, isTime := timeOf(want.Values[column], time.Time{})
	b, alsoTime := timeOf(got.Values[column], time.Time{})
	return isTime && alsoTime && b.After(a), !blank(got.Values[column])
}

// InUsualPlaces reports whether any difference is in a place that the reference has changed.
func InUsualPlaces(differences []Difference) bool {
	return slices.ContainsFunc(differences, func(d Difference) bool { return !d.unused })
}

// Beyond returns the differences that the steps of some unfinished messages cannot explain. It takes the differences
// from a reference with those messages and from one without them.
func Beyond(with, without []Difference, unfinished []string) []Difference {
	return slices.DeleteFunc(slices.Clone(with), func(d Difference) bool {
		alike := func(o Difference) bool {
			sameWay := o.Surplus == d.Surplus && o.Number == d.Number
			followsFromRow := o.at.column == "" && !d.guessed
			return sameWay && o.at.TableID == d.at.TableID && (o.at.column == d.at.column || followsFromRow)
		}
		inItsPlace := d.Number == "" && d.Whole && d.Times == 1 // a truncated message has lost its number
		if inItsPlace || slices.Contains(unfinished, d.Number) {
			return d.Times < 2 || d.Event() != ""
		}
		return d.unused || !slices.ContainsFunc(without, alike)
	})
}
