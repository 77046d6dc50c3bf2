package explain

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/units"
	"github.com/mqlab/mqlab/labs/evidence"
)

// mostItems bounds a list in a note.
const mostItems = 5

// notes tells what has followed the fault.
func (t *teller) notes() (notes []string) {
	add := func(label, separator string, items []string) {
		if len(items) > mostItems {
			items = append(items[:mostItems:mostItems], "…")
		}
		if len(items) > 0 {
			notes = append(notes, label+": "+strings.Join(items, separator))
		}
	}
	add("After the fault", " → ", t.recovery())
	add("Left out, unlike the baseline run", "; ", t.omitted())
	if n, usual := t.victim.Deliveries, t.deliveries(); t.finding.Outcome == evidence.Duplicated && n > usual {
		notes = append(notes, fmt.Sprintf("Deliveries: %d, and %d without a fault", n, usual))
	}
	add("State", "; ", t.differences())
	return notes
}

func (t *teller) deliveries() int { return units.Count(t.one)[moment.Delivery] }

func (t *teller) recovery() (steps []string) {
	l := t.after
	for _, unit := range units.Of(l) {
		switch first, last := unit.Moments[0], unit.Last(); {
		case !first.Arrives() && !lasts(first) && !lasts(last):
		case last.Unchanged:
			steps = append(steps, words(l, unit.Positions)+" (changed no row)")
		default:
			steps = append(steps, words(l, unit.Positions))
		}
	}
	return steps
}

// omitted returns the work from the fault on of which the recovery has nothing.
func (t *teller) omitted() (steps []string) {
	at, done := t.struck(), units.Count(t.after)
	if at == none || len(done) == 0 || t.finding.Outcome != evidence.Lost {
		return nil
	}
	for i := at; i != none; i = t.neighbour(i, 1) {
		happened := done[units.Kind(t.one[i])] > 0 || i == at && t.kind.Survivable || i == t.previous(at)
		if lasts(t.one[i]) && t.one[i].Works() && !happened {
			steps = append(steps, words(t.one, t.unit[i]))
		}
	}
	return steps
}

// differences returns the differences in the stores that the reason does not name.
func (t *teller) differences() (texts []string) {
	for _, d := range slices.Concat(t.victim.Differences, t.trial.Totals) {
		if !strings.Contains(t.finding.Reason, d.Text) && t.finding.Outcome != evidence.Stuck {
			texts = append(texts, d.Text)
		}
	}
	return texts
}
