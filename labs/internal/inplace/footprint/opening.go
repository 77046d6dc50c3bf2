package footprint

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/store"
)

// Opening compares the very first message with the single messages that have followed the first burst. A race in that
// burst may have broken an account, so that the program refuses every later payment. Those refusals must not pass for
// the usual work.
//
// The result has a gap for each amount that only the early messages have changed, and a difference if they have
// changed it by less than their rows say.
func Opening(first Single, b Baseline, ties Ties) (gaps []history.Gap, lost []history.Difference) {
	early, alike := b, b.likeTheFirst(first)
	early.Singles = []Single{first.fromItsStart()}
	for _, c := range early.cells() {
		t, _ := early.totalOf(c, ties)
		stopped := b.every(func(s Single) bool { return c.anyRow().change(s) == 0 })
		// A count of customers also rises only once, and 1 is a value of many messages.
		isWork := t.byValue && (math.Abs(t.step) != 1 || alike > 0)
		if !isWork || !stopped || b.every(t.changedBy) {
			continue
		}
		why := fmt.Sprintf("it %s for the first message, and did not change for the later ones", moved(t.step))
		gaps = append(gaps, history.Gap{Place: c.with(c.column), Why: why})
		if steps := t.change(first.after(), b.Settled) / t.step; alike > 1 && steps > tolerance && steps < float64(alike)-tolerance {
			text := fmt.Sprintf("%s %s for %s at once, and by %s for one alone",
				t.name, moved(steps*t.step), store.Count(alike, "message"), decimal(math.Abs(t.step)))
			lost = append(lost, history.Difference{Place: c.with(c.column), Text: text, Tied: true})
		}
	}
	return gaps, lost
}

func (c cell) anyRow() cell {
	c.whole = true
	return c
}

func (c cell) change(s Single) float64 {
	return change(c.amounts(s.before(), nil), c.amounts(s.after(), nil))
}

func (t *Total) changedBy(s Single) bool { return t.cell.change(s) != 0 }

// fromItsStart completes the first look. mqlab finds each store only when the first message is about to change it.
func (s Single) fromItsStart() Single {
	start := Snapshot{}
	for _, look := range slices.Backward(s.Looks) {
		for p, t := range look {
			if t.Partial == s.after()[p].Partial {
				start[p] = t
			}
		}
	}
	s.Looks = slices.Concat([]Snapshot{start}, s.Looks[len(s.Looks)-1:])
	return s
}

// likeTheFirst counts the further messages that share a value with the first one, such as the status "paid", where the
// single messages agree on another.
func (b Baseline) likeTheFirst(first Single) (count int) {
	for _, p := range b.Settled.Places(first.Number) {
		t := b.Settled[p]
		values := t.traceOf(first.Number).values
		for _, column := range slices.Sorted(maps.Keys(values)) {
			valueOf := func(number string) string { return t.traceOf(number).values[column] }
			later := valueOf(b.last().Number)
			if _, isAmount := store.AmountOf(later); isAmount || isTime(later) || later == values[column] || later != valueOf(b.Singles[0].Number) {
				continue
			}
			alike := slices.DeleteFunc(slices.Clone(b.Numbers), func(n string) bool { return valueOf(n) != values[column] })
			count = max(count, len(alike)-1)
		}
	}
	return count
}
