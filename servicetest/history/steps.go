package history

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/steps"
	"github.com/mqlab/mqlab/scenario/fault"
)

// Harmed returns the first message that has the outcome of the experiment's finding, or nil.
func (e *Experiment) Harmed(f *evidence.Finding) *Message {
	ids, all := f.With(f.Outcome), slices.Concat(e.Messages, e.Trial.Compared().Earlier)
	if i := slices.IndexFunc(all, func(m Message) bool { return ids != nil && m.ID == ids[0] }); i >= 0 {
		return &all[i]
	}
	return nil
}

// StatedBy reports whether the reason of a finding states a difference.
func (d Difference) StatedBy(f *evidence.Finding) bool {
	return f.About != nil && slices.Contains(f.About.Differences, evidence.Difference{Place: d.Place, Text: d.Text})
}

// DifferencesOf returns the differences that belong to a trial's finding.
func (e *Experiment) DifferencesOf(f *evidence.Finding) []Difference {
	if f.Outcome == evidence.Stuck {
		return nil
	}
	t := &e.Trial
	all := slices.Clone(t.Totals)
	if m := e.Harmed(f); m != nil {
		all = slices.Concat(m.Differences, all)
	}
	if f.ExposedBy == "" {
		return all
	}
	all = append(all, t.Compared().Bookkeeping...)
	// An observation is about one place, and the trial may have another finding.
	return slices.DeleteFunc(all, func(d Difference) bool { return !d.StatedBy(f) })
}

// DamageOf is DifferencesOf with one difference for each further place that the trial has changed. Missing rows, events
// and calls come first, then extra ones, and then other values.
func (e *Experiment) DamageOf(f *evidence.Finding) []Difference {
	all, c := e.DifferencesOf(f), e.Trial.Comparison
	if c == nil || f.ExposedBy != "" || f.Outcome == evidence.Stuck {
		return all
	}
	var further []Difference
	for _, m := range slices.Concat(e.Messages, c.Earlier) {
		further = append(further, m.Differences...)
	}
	for _, d := range append(further, c.Further...) {
		if !slices.ContainsFunc(all, d.Resembles) {
			all = append(all, d)
		}
	}
	slices.SortStableFunc(all, func(a, b Difference) int { return b.gravity() - a.gravity() })
	return all
}

// Resembles reports whether two differences are in the same place and of the same kind.
func (d Difference) Resembles(other Difference) bool {
	return d.Place == other.Place && d.gravity() == other.gravity()
}

func (d Difference) gravity() int {
	switch {
	case !d.Whole:
		return 0
	case d.Surplus:
		return 1
	}
	return 2
}

// Sole returns the message at which a trial's fault was aimed, or nil if it had several.
func (e *Experiment) Sole() *Message {
	t := &e.Trial
	if t.Fault.Messages > 1 || t.FaultKind().Doubles {
		return nil
	}
	for i, m := range e.Messages {
		arrives := func(o moment.Moment) bool { return o.Arrives() && slices.Contains(o.Numbers, m.Number) }
		if !slices.ContainsFunc(t.Timeline.Work, moment.Moment.Arrives) || slices.ContainsFunc(t.Timeline.Work, arrives) {
			return &e.Messages[i]
		}
	}
	return nil
}

// Run returns what the program has done in a trial that shows a defect. It is empty unless Timeline.Followed is set.
func (e *Experiment) Run(p *Profile) steps.Run {
	t := &e.Trial
	r := steps.Run{Path: p.One, DetachedAcks: p.Source.DetachedAcks}
	if !t.Timeline.Followed {
		return r
	}
	r.Before, r.After, r.Last = t.Timeline.Work, t.Timeline.Recovery, t.fateOfStruck(p)
	if m := e.Sole(); m != nil {
		r.Only = m.Number
	}
	return r
}

// Race returns two handlers that have updated a shared row at once in the baseline run, if that run has left
// another value there than the same messages leave one by one. A message that lacks a row of its own has another
// cause, which may also explain that value.
func (e *Experiment) Race(p *Profile) (race [2]steps.Attempt, found bool) {
	lacksRow := func(d Difference) bool { return d.Whole && !d.Surplus && d.Event() == "" }
	if slices.ContainsFunc(e.Messages, func(m Message) bool { return slices.ContainsFunc(m.Differences, lacksRow) }) {
		return race, false
	}
	return steps.Overlap(p.Many, func(table string) bool {
		return slices.ContainsFunc(e.Trial.Totals, func(d Difference) bool { return strings.Contains("."+d.Place, "."+table+".") })
	})
}

// StruckBefore reports whether the fault has preceded a moment, instead of coming after one or by the clock.
func (t *Trial) StruckBefore() bool { return strings.HasPrefix(t.Where, "before ") }

// StruckAfterAck reports whether the last step before the fault was the ack or the answer.
func (t *Trial) StruckAfterAck() bool { return t.After == TheAck || t.After == TheAnswer }

func (t *Trial) fateOfStruck(p *Profile) steps.Fate {
	switch kind := t.FaultKind(); {
	case !t.StruckBefore():
		return steps.Untouched
	case kind.Hazard == fault.Instances && kind.Survivable, kind.Hazard == fault.Slow, kind == fault.CutHeld, kind == fault.Collide:
		return steps.Delayed
	case kind.Survivable:
		return steps.Untouched
	case kind.Error != "" && kind != fault.KillWorker:
		return steps.Refused
	case kind.Hazard == fault.Connection, kind.Hazard == fault.Broker:
		return t.fateInCut(p)
	}
	return steps.Prevented
}

// fateInCut is fateOfStruck for a fault that only concerns the connection to the source.
func (t *Trial) fateInCut(p *Profile) steps.Fate {
	switch m, _ := t.Next(); {
	case m.Arrives():
		return steps.Prevented
	case steps.StoreOf(m) == steps.Broker, m.Target == p.Jobs.Server:
		return steps.Refused
	}
	return steps.Untouched
}
