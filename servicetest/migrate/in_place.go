package migrate

import (
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// inPlace turns a trial of a test in place into an experiment. In such a test, all faults have shared their stores, and
// a last look at the probes has judged all messages together.
type inPlace struct {
	*history.Experiment
	old     *oldHistory
	history *history.History // has no trials yet
	index   int
}

func (p inPlace) convert() {
	t, c := &p.Trial, &p.history.Course
	if c.Stage != history.Baseline || !c.Interrupted && c.Obstacle == "" {
		t.Comparison = new(history.Comparison)
	}
	shown := make([]history.Counts, len(p.old.Setup.Probes))
	for probe := range shown {
		shown[probe] = p.charge(probe)
	}
	p.addMissingEvents(shown)
	p.weighDifferences(shown)
	p.old.setCounts(p.Experiment, shown, p.old.Order)
	if p.old.Trials[p.index].Unexcused != "" {
		p.history.Setup.Choice.Strict = append(p.history.Setup.Choice.Strict, t.FaultKind().Hazard)
	}
	p.doubtLosses()
}

// charge returns the counts of a probe as if the test had ended with this trial. It adds the earlier messages that the
// fault has harmed to the comparison.
func (p inPlace) charge(probe int) history.Counts {
	last, counts := p.old.countsAfter(len(p.old.Looks), probe), history.Counts{}
	for _, m := range p.Messages {
		counts[m.Number] = last[m.Number]
	}
	for i := max(1, p.index); i < len(p.old.Trials); i++ {
		t := &p.old.Trials[i]
		before, after := p.old.countsAfter(t.Span.LooksBefore, probe), p.old.countsAfter(t.Span.LooksAfter, probe)
		for _, m := range p.old.Messages {
			was, is, end := before[m.Number], after[m.Number], last[m.Number]
			erased, repeated := is == 0 && end == 0, is > was && end > 1 && p.repeats(&t.Trial, &m.Message)
			switch harmed := was > 0 && m.Trial < i && (erased || repeated); {
			case harmed && i == p.index:
				counts[m.Number] = end
				p.addEarlier(m.upgrade())
			case harmed && m.Trial == p.index:
				counts[m.Number] = max(1, counts[m.Number]+was-is)
			}
		}
	}
	for _, m := range p.Trial.Compared().Earlier { // another probe may have added it
		counts[m.Number] = last[m.Number]
	}
	return counts
}

func (p inPlace) addEarlier(m history.Message) {
	c := p.Trial.Comparison
	if c != nil && !slices.ContainsFunc(c.Earlier, func(known history.Message) bool { return known.Number == m.Number }) {
		m.Trial, m.Differences = 0, nil
		c.Earlier = append(c.Earlier, m)
	}
}

// repeats reports whether a trial is to blame for a further row of an earlier message.
func (p inPlace) repeats(t *history.Trial, m *history.Message) bool {
	if p.history.Profile.Source.Commits && slices.Contains(t.Redelivered, m.Number) {
		return true
	}
	hasCondition := t.FaultKind().Hazard.Condition()+p.old.Trials[m.Trial].FaultKind().Hazard.Condition() != ""
	return !hasCondition && max(m.Deliveries, m.Call.Attempts) == 1 && t.Struck()
}

// addMissingEvents holds the events against the baseline run, as a comparison would against its reference.
func (p inPlace) addMissingEvents(shown []history.Counts) {
	profile := &p.history.Profile
	var due []*history.Message
	for i := range p.Messages {
		m := &p.Messages[i]
		hasRow := slices.ContainsFunc(shown, func(c history.Counts) bool { return c[m.Number] > 0 })
		if m.Halfway || m.Optional && !hasRow && !profile.Events.Any(m) {
			continue
		}
		due = append(due, m)
		if to, _ := profile.Events.Check(m); to != "" && hasRow && !m.Malformed && m.Place.Name == "" {
			m.Differences = append(m.Differences, missingEvent(to))
		}
	}
	if to, _ := profile.Unmarked.Compare(p.Trial.Unmarked, len(due)); to != "" && !due[0].Malformed && due[0].Place.Name == "" {
		due[0].Differences = append(due[0].Differences, missingEvent(to))
	}
}

func missingEvent(to string) history.Difference {
	return history.Difference{Place: history.EventsTo + to, Text: "an event to " + to + " is missing", Whole: true}
}

// weighDifferences keeps those that have counted. Beside a probe, a difference in the stores has only ruled out SAFE,
// and a repeated call has only been a condition.
func (p inPlace) weighDifferences(shown []history.Counts) {
	choice, old := &p.history.Setup.Choice, &p.old.Trials[p.index]
	byFootprint := slices.ContainsFunc(p.old.Setup.Probes, isState)
	looksBeside := !choice.Skips(fault.Effects) && choice.CountsHarm(old.FaultKind(), &p.history.Profile)
	counts := byFootprint || choice.Insists(fault.Effects)
	p.Trial.Totals = nil
	for _, d := range old.Totals {
		if counts || d.Tied {
			p.Trial.Totals = append(p.Trial.Totals, d.Difference)
		} else if looksBeside {
			addDiffering(p.history, d.Place, d.Text)
		}
	}
	for i, was := range p.old.messagesOf(p.index) {
		m := &p.Messages[i]
		isOnce := !slices.ContainsFunc(shown, func(c history.Counts) bool { return c[m.Number] != 1 })
		isWatched := isOnce && looksBeside
		for _, write := range was.Work.Missed {
			if isWatched {
				m.Differences = append(m.Differences, history.Difference{Place: write, Text: fmt.Sprintf("%q was never done", write)})
			}
		}
		if mayBeIncomplete(m) {
			p.keepOnlyEvents(m, false)
		}
		if byFootprint || counts && isOnce {
			continue
		}
		p.keepOnlyEvents(m, isWatched)
		if m.Begun, m.Undone = false, isUndone(m, shown[0]); isOnce {
			m.Work.Posts = nil
		}
	}
}

func mayBeIncomplete(m *history.Message) bool {
	return m.Halfway || m.Place.Name != "" || m.Optional && !m.Begun
}

func isUndone(m *history.Message, shown history.Counts) bool {
	return shown[m.Number] == 0 && (m.Optional || m.Malformed)
}

// keepOnlyEvents removes a message's differences in the stores. If rulesOutSafe is set, the history keeps a note of them.
func (p inPlace) keepOnlyEvents(m *history.Message, rulesOutSafe bool) {
	m.Differences = slices.DeleteFunc(m.Differences, func(d history.Difference) bool {
		if d.Event() == "" && rulesOutSafe {
			addDiffering(p.history, d.Place, d.Text)
		}
		return d.Event() == ""
	})
}

// doubtLosses leaves a message open whose loss the test had not counted, or had not been sure of.
func (p inPlace) doubtLosses() {
	t, h := &p.Trial, p.history
	hasBadMessage := t.FaultKind().Hazard == fault.Poison || t.FaultKind().Hazard == fault.Malformed
	for i := range p.Messages {
		switch m := &p.Messages[i]; {
		case h.Course.Interrupted && p.index >= p.old.Course.Looked, h.Course.Obstacle != "":
			m.Awaits = "the test has ended before its last look"
		case p.old.Profile.Guesses.SlowPolls && m.Work.Began != "" && m.Ending == history.Acked:
			m.Awaits = "a background job queries the database at long intervals"
		case hasBadMessage && !h.Setup.Choice.CountsHarm(t.FaultKind(), &h.Profile) && m.Ending == history.Acked:
			m.Ending = history.Rejected // which the assumption covers
		}
	}
	if isUnfinished := h.Course.Interrupted && t.Span.Ended.IsZero(); isUnfinished && p.index > 0 {
		t.NotTried = "the test was interrupted"
	}
}
