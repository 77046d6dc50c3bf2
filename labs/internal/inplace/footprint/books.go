package footprint

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/store"
)

// Closing describes the end of a period. A period is a fault, or some time without one.
type Closing struct {
	Snapshot Snapshot
	Offsets  []float64 // at which the program may stand in its partitions; nil unless it has finished its messages
	Aged     bool      // time has skipped, so the program may have cleaned up
	Foreign  bool      // the program has handled messages that the test has not sent
}

// Close notes how a total has changed in a period.
func (t *Total) Close(c Closing) {
	now := t.amounts(c.Snapshot, t.ticking)
	steps := change(t.latest, now) / t.step
	for key := range t.latest {
		if _, stays := now[key]; !stays && c.Aged && (t.column == "" || len(now) < len(t.latest)) {
			steps = math.NaN()
		}
	}
	if c.Foreign || t.expiring && !slices.Equal(slices.Sorted(maps.Keys(now)), slices.Sorted(maps.Keys(t.latest))) {
		steps = math.NaN()
	}
	for key, n := range now {
		t.departs = t.departs || c.Offsets != nil && n != t.latest[key] && !t.isPosition(n, c)
	}
	t.latest, t.changes = now, append(t.changes, steps)
	t.levels = append(t.levels, change(nil, now)/t.step)
}

// isPosition reports whether a value is an offset, or the highest key of a table that a relay reads. A counter may
// have such values too, but only while it is right.
func (t *Total) isPosition(value float64, c Closing) bool {
	if t.column == "" || t.step != 1 {
		return false
	}
	for p, other := range c.Snapshot {
		highest := math.Inf(-1)
		for _, row := range other.Rows {
			if n, ok := store.AmountOf(row.Key); ok {
				highest = max(highest, n)
			}
		}
		if highest == value && p != t.TableID && !t.together {
			return true
		}
	}
	return slices.Contains(c.Offsets, value)
}

// Period says how many steps the messages that were sent in a period account for, as of the latest look.
type Period struct {
	Least, Most int
	Repeats     int  // the part of Most that stands for duplicates, which may have come in a later period
	Partial     bool // a life cycle was done in part, which may change a total by any amount
	Faultless   bool // the period belongs to the baseline run
}

// Audit returns the difference for each period in which the total does not match the work. gap is set instead if
// the total does not follow the messages even without a fault, as a count of batches does not.
func (t *Total) Audit(periods []Period) (found map[int]history.Difference, gap *history.Gap) {
	found, place := map[int]history.Difference{}, t.with(t.column)
	if t.balanced {
		return t.imbalances(periods), nil
	}
	position := t.column != "" && t.step == 1 && !t.departs && !slices.ContainsFunc(t.changes, func(n float64) bool { return n < 0 })
	for i, off := range t.errors(periods) {
		if math.Abs(off) < tolerance || position && off > 0 {
			continue
		}
		p, expected := periods[i], periods[i].Least
		if off > 0 {
			expected = p.Most
		}
		d := history.Difference{Place: place, Text: t.tell(float64(expected)+off, expected), Surplus: off > 0, Tied: t.together || t.byValue}
		if p.Faultless && !t.byValue && len(found) == 0 {
			why := fmt.Sprintf("without any fault, %s %s for %s", t.name, moved(t.changes[i]*t.step), store.Count(p.Least, "message"))
			return nil, &history.Gap{Place: place, Why: why, Counts: d.Tied}
		}
		found[i] = d
	}
	return found, nil
}

// imbalances is Audit for a total that each life cycle leaves as it has found it.
func (t *Total) imbalances(periods []Period) map[int]history.Difference {
	found := map[int]history.Difference{}
	off := 0.0
	for i, p := range periods {
		got := t.changes[i]
		if p.Partial || math.IsNaN(got) || math.Abs(got) < tolerance {
			continue
		}
		found[i] = history.Difference{
			Place: t.with(t.column), Surplus: true, Tied: t.together || t.byValue,
			Text: fmt.Sprintf("%s %s, while a life cycle without a fault leaves it as it was", t.name, moved(got*t.step)),
		}
		if off += got; math.Abs(off) < tolerance { // late work has made up for the difference
			clear(found)
		}
	}
	return found
}

// errors returns by how many steps each period is off. Late work shows as a deficit that a later period makes up for.
func (t *Total) errors(periods []Period) []float64 {
	off, repeats := make([]float64, len(periods)), 0.0
	for i, p := range periods {
		got := t.changes[i]
		if begunAnew := t.expiring && math.Abs(t.levels[i]) <= float64(p.Most); begunAnew || p.Partial || math.IsNaN(got) {
			continue
		}
		surplus := max(0, got-float64(p.Most))
		for j := i - 1; j >= 0; j-- {
			late := min(surplus, max(0, -off[j]))
			off[j], surplus = off[j]+late, surplus-late
		}
		repeated := min(surplus, repeats)
		off[i] = surplus - repeated + min(0, got-float64(p.Least))
		repeats += min(float64(p.Repeats), max(0, float64(p.Most)-got)) - repeated
	}
	return off
}

func (t *Total) tell(steps float64, messages int) string {
	did := t.name + " " + moved(steps*t.step)
	switch usual := decimal(math.Abs(float64(messages) * t.step)); {
	case messages == 0:
		return did + " although no message was done"
	case steps < tolerance:
		return fmt.Sprintf("%s for %s, and %s without a fault", did, store.Count(messages, "message"), moved(float64(messages)*t.step))
	default:
		return fmt.Sprintf("%s for %s, and by %s without a fault", did, store.Count(messages, "message"), usual)
	}
}

func moved(by float64) string {
	switch amount := decimal(math.Abs(by)); {
	case amount == "0":
		return "did not change"
	case by < 0:
		return "fell by " + amount
	default:
		return "rose by " + amount
	}
}
