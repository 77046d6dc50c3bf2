package judge

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/compare"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/run"
)

// The bounds of the differences that a history keeps: for the reason of a message or a trial, and for the diff alone.
const mostDifferences, mostFurther = 4, 30

// finding joins the last trial of a run and its comparison.
func (e *experiment) finding(c comparison) Finding {
	h, end := e.got.History, e.got.End()
	index := len(h.Trials) - 1
	f := Finding{Experiment: history.Experiment{Trial: h.Trials[index]}, Gaps: c.gaps, Output: e.got.Output[index]}
	if end != nil {
		f.Gaps, f.Random = WithGaps(end.Gaps, c.gaps), e.usual.RandomValues(&end.Changes)
	}
	t := &f.Trial
	t.Breach, t.Comparison = cmp.Or(t.Breach, h.Trials[0].Breach), new(history.Comparison)
	if !c.noSteps {
		t.Blank = e.madeUp()
	}
	differences := e.weighed(c, t.FaultKind())
	own := f.share(differences, e.suspect(c.differences))
	for _, m := range e.messages {
		e.complete(&m, own[m.Number], c.expectation)
		if m.Trial == index {
			f.Messages = append(f.Messages, m)
		} else {
			t.Comparison.Earlier = append(t.Comparison.Earlier, m)
		}
	}
	t.Comparison.Further = f.further(differences)
	return f
}

// further returns a harmful difference for each place that neither a message nor the trial has kept.
func (f *Finding) further(differences []compare.Difference) (further []history.Difference) {
	kept := slices.Clone(f.Trial.Totals)
	for _, m := range slices.Concat(f.Messages, f.Trial.Comparison.Earlier) {
		kept = append(kept, m.Differences...)
	}
	for _, d := range differences {
		isNew := !slices.ContainsFunc(kept, d.Resembles) && !slices.ContainsFunc(further, d.Resembles)
		if d.Weight == compare.Harmful && isNew && len(further) < mostFurther {
			further = append(further, d.Difference)
		}
	}
	return further
}

// complete gives a message its differences.
func (e *experiment) complete(m *history.Message, differences []compare.Difference, met expectation) {
	m.Undone = slices.Contains(met.void, m.Number) || slices.Contains(met.unfinished, m.Number)
	if stuck := e.got.End() == nil; stuck {
		m.Undone = m.Malformed || m.Optional
	}
	if m.Malformed || differences == nil { // the attempts at a malformed message may repeat any step
		m.Overshot = false
		return
	}
	for _, d := range differences {
		m.Differences = withDifference(m.Differences, d)
	}
	m.Begun = m.Optional || e.usual.HasWork(e.got.Changes(), m.Number)
}

// weighed returns the differences of a fault, of which only the records of an error still count as bookkeeping.
func (e *experiment) weighed(c comparison, kind *fault.Kind) []compare.Difference {
	differences := slices.Clone(c.differences)
	lacksNotes := kind.Hazard == fault.Order && e.usual.OnlyNotesMissing(differences)
	countsAttempts := c.harm() > 0 && e.usual.OnlyAttempts(differences, e.got.Changes())
	if e.undone {
		markMissedDeletions(differences, kind)
	}
	if e.got.History.Profile.Refused() != nil {
		doubtAdditions(differences, kind)
	}
	for i, d := range differences {
		if countsAttempts && d.Weight == compare.Harmful {
			differences[i].Weight = compare.Doubtful
			differences[i].Text += ", which may be a count of the message's deliveries"
		}
		if lacksNotes && d.Weight == compare.Harmful {
			differences[i].Weight = compare.Doubtful
			differences[i].Text += ", although the rows that the messages update end as usual"
		}
		keepsMessage := slices.ContainsFunc(e.messages, func(m history.Message) bool {
			return m.Place.Name == d.Place && slices.Contains(c.unfinished, m.Number)
		})
		isRecord := causesError(kind) && (!d.MayCompensate || keepsMessage)
		if d.Weight == compare.Bookkeeping && !d.InCounter() && !isRecord {
			differences[i].Weight = compare.Doubtful
		}
	}
	return differences
}

// doubtAdditions is for a request that is refused in its turn, so that no reference has its work. When it comes later,
// it may add that work. It must not replace or remove what a later message has stored.
func doubtAdditions(differences []compare.Difference, kind *fault.Kind) {
	if comesLate := kind.Hazard == fault.Order || kind == fault.SendAgain; !comesLate {
		return
	}
	for i, d := range differences {
		if isRemoved := d.Whole && !d.Surplus; d.Weight == compare.Harmful && !d.Replaced && !isRemoved {
			differences[i].Weight = compare.Doubtful
			differences[i].Text += ", which may be the work of a request that is refused without the fault"
		}
	}
}

// markMissedDeletions is for a life cycle that leaves nothing. A row that stays then shows a deletion that is missing, unless a
// message has come after that.
func markMissedDeletions(differences []compare.Difference, kind *fault.Kind) {
	if kind.Hazard == fault.Resend || kind.Hazard == fault.Order {
		return
	}
	for i, d := range differences {
		if d.Whole && d.Event() == "" && d.Times == 0 {
			differences[i].Surplus = false
		}
	}
}

// share keeps the differences that belong to the trial as a whole, and returns the others by their messages. A row or an
// event without a number goes to the suspect.
func (f *Finding) share(differences []compare.Difference, suspect string) map[string][]compare.Difference {
	own, t := map[string][]compare.Difference{}, &f.Trial
	for _, d := range differences {
		if isSideEffect(d, differences[0]) {
			continue
		}
		if d.Whole || d.Event() != "" {
			d.Number = cmp.Or(d.Number, suspect)
		}
		switch {
		case d.Weight == compare.Bookkeeping:
			t.Comparison.Bookkeeping = withDifference(t.Comparison.Bookkeeping, d)
		case d.Weight == compare.Doubtful:
			why := fmt.Sprintf("after the fault %q, %s", t.Fault.Name, d.Text)
			if d.MayCompensate && d.Got != "" {
				why += "; only a failure writes the row " + d.Got
			}
			f.Gaps = WithGaps(f.Gaps, []history.Gap{{Place: d.Place, Why: why, Differs: true, Work: d.Record}})
		case d.Number == "":
			t.Totals = withDifference(t.Totals, d)
		default:
			own[d.Number] = append(own[d.Number], d)
		}
	}
	return own
}

// isSideEffect reports whether a difference, such as a running balance, only follows from the clearest one.
func isSideEffect(d, clearest compare.Difference) bool {
	return d.Follows && !clearest.Follows && d.Weight == clearest.Weight
}

// suspect returns the message to which a row without a number belongs, or "" after a fault amid several messages.
// It is the struck one, unless the rows with a number show that the fault has harmed only another message, or unless
// there is too much work and only another message has been done again.
func (e *experiment) suspect(differences []compare.Difference) string {
	sent := e.got.Sent
	struck := slices.IndexFunc(sent, func(m run.Sent) bool { return m.Struck })
	if struck < 0 {
		return ""
	}
	var harmed []string
	for _, d := range differences {
		if d.Number != "" && d.Weight == compare.Harmful && !d.Follows {
			harmed = union(harmed, []string{d.Number})
		}
	}
	redone := slices.DeleteFunc(slices.Clone(e.messages), func(m history.Message) bool { return m.Deliveries <= 1 || m.Work.Began == "" })
	lacksWork := slices.ContainsFunc(differences, func(d compare.Difference) bool { return !d.Surplus })
	switch {
	case len(harmed) == 1:
		return harmed[0]
	case len(redone) == 1 && !lacksWork:
		return redone[0].Number
	}
	return sent[struck].Number
}

// causesError reports whether a fault gives the program an error of which it may keep a record.
func causesError(kind *fault.Kind) bool {
	return kind.Error != "" || kind.Hazard == fault.Errors || kind.Hazard == fault.Connection
}

// withDifference keeps one difference for each place and direction.
func withDifference(known []history.Difference, d compare.Difference) []history.Difference {
	alike := 0
	for i, other := range known {
		switch {
		case other.Surplus != d.Surplus, (other.Event() == "") != (d.Event() == ""):
		case other.Place == d.Place, alike+1 == mostDifferences:
			known[i].Times = max(other.Times, d.Times)
			return known
		default:
			alike++
		}
	}
	return append(known, d.Difference)
}
