package experiment

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/compare"
	"github.com/mqlab/mqlab/labs/internal/run"
)

// mostDifferences bounds the differences that a history keeps of a message, and of a trial.
const mostDifferences = 4

// trial is a finished experiment, as the history has it.
type trial struct {
	history.Trial
	messages []history.Message
	output   map[string]*launch.Tail
	gaps     []history.Gap
	run      *run.Result // nil if the fault was not tried
}

func notTried(f plan.Fault, why string) *trial {
	return &trial{Trial: history.Trial{Fault: f.Injection, Kind: f.Halt.Kind().ID, Point: f.Point, NotTried: why}}
}

// trialOf joins the last trial of a run and its comparison. The first probe stands for that comparison.
func trialOf(got *run.Result, c comparison) *trial {
	h := got.History
	index := len(h.Trials) - 1
	t := &trial{Trial: h.Trials[index], output: got.Output[index], gaps: withGaps(got.Gaps, c.gaps), run: got}
	t.Span.LooksBefore, t.Span.LooksAfter, t.Totals = 0, 0, nil
	t.Breach = cmp.Or(t.Breach, h.Trials[0].Breach)
	if c.noSteps { // the footprint has taken the row of a seed for made-up work
		t.Blank = ""
	}
	e := &history.Experiment{Shown: []history.Counts{nil}, Order: h.Order}
	for probe := 1; probe < len(h.Setup.Probes); probe++ {
		e.Shown = append(e.Shown, h.CountsAfter(len(h.Looks), probe))
	}
	t.Experiment = e
	own := t.share(c.differences, got.Sent)
	for _, m := range h.Messages {
		if m.Malformed { // its attempts may repeat any step
			delete(own, m.Number)
		}
		m.Undone = slices.Contains(c.void, m.Number) || slices.Contains(c.unfinished, m.Number)
		if got.Outcome == nil {
			m.Undone = m.Malformed || m.Optional
		}
		addDifferences(&m, own[m.Number])
		if m.Trial == index {
			t.messages = append(t.messages, m)
		} else {
			e.Earlier = append(e.Earlier, m)
		}
	}
	return t
}

// share keeps the differences that belong to the trial as a whole, and returns the others by their messages.
func (t *trial) share(differences []compare.Difference, sent []run.Sent) map[string][]compare.Difference {
	own := map[string][]compare.Difference{}
	suspect := suspectOf(differences, sent)
	for _, d := range differences {
		if d.Weight == compare.Bookkeeping && !d.InCounter() && !t.causesError() {
			d.Weight = compare.Doubtful
		}
		if d.Whole || d.Event() != "" {
			d.Number = cmp.Or(d.Number, suspect)
		}
		switch {
		case d.Follows && !differences[0].Follows && d.Weight == differences[0].Weight:
		case d.Weight == compare.Bookkeeping:
			t.Experiment.Bookkeeping = withDifference(t.Experiment.Bookkeeping, d)
		case d.Weight == compare.Doubtful:
			why := fmt.Sprintf("after the fault %q, %s", t.Fault.Name, d.Text)
			t.gaps = withGaps(t.gaps, []history.Gap{{Place: d.Place, Why: why, Differs: true, Work: d.Record}})
		case d.Number == "":
			t.Totals = withDifference(t.Totals, d)
		default:
			own[d.Number] = append(own[d.Number], d)
		}
	}
	return own
}

// suspectOf returns the message to which a row without a number belongs, or "" after a fault amid several messages.
// It is the struck one, unless the rows with a number show that the fault has harmed only another message, or unless
// there is too much work and only another message has been done again.
func suspectOf(differences []compare.Difference, sent []run.Sent) string {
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
	redone := slices.DeleteFunc(slices.Clone(sent), func(m run.Sent) bool { return !m.Redone })
	lacksWork := slices.ContainsFunc(differences, func(d compare.Difference) bool { return !d.Surplus })
	switch {
	case len(harmed) == 1:
		return harmed[0]
	case len(redone) == 1 && !lacksWork:
		return redone[0].Number
	}
	return sent[struck].Number
}

// causesError reports whether the fault gives the program an error of which it may keep a record.
func (t *trial) causesError() bool {
	kind := t.FaultKind()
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

// addDifferences replaces what the footprint has guessed about a message.
func addDifferences(m *history.Message, differences []compare.Difference) {
	m.Differences, m.Work.Missed = nil, nil
	for _, d := range differences {
		m.Differences = withDifference(m.Differences, d)
	}
	m.Begun = m.Differences != nil && (m.Begun || m.Optional)
	m.Overshot = m.Overshot && m.Differences != nil
}

// historyOf returns a copy of a history with other trials.
func historyOf(base *history.History, trials ...*trial) *history.History {
	h := *base
	h.Trials, h.Messages, h.Looks, h.Order = nil, nil, nil, nil
	for i, t := range trials {
		h.Trials = append(h.Trials, t.Trial)
		for _, m := range t.messages {
			m.Trial = i
			h.Messages = append(h.Messages, m)
		}
		if h.Setup.Choice.Counts(t.FaultKind(), &h.Profile) {
			h.State.Gaps = withGaps(h.State.Gaps, t.gaps)
		}
	}
	return &h
}
