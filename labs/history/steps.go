package history

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/steps"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/fault"
)

// Harmed returns the first message that has the outcome of a trial's finding, or nil.
func (h *History) Harmed(trial int, f *evidence.Finding) *Message {
	ids, e := f.With(f.Outcome), h.Trials[trial].Experiment
	if ids == nil {
		return nil
	}
	for i, m := range h.Messages {
		if m.ID == ids[0] && (e == nil || m.Trial == trial) {
			return &h.Messages[i]
		}
	}
	if e != nil {
		if i := slices.IndexFunc(e.Earlier, func(m Message) bool { return m.ID == ids[0] }); i >= 0 {
			return &e.Earlier[i]
		}
	}
	return nil
}

// StatedBy reports whether the reason of a finding states a difference.
func (d Difference) StatedBy(f *evidence.Finding) bool {
	return f.About != nil && slices.Contains(f.About.Differences, evidence.Difference{Place: d.Place, Text: d.Text})
}

// DifferencesOf returns the differences that belong to a trial's finding.
func (h *History) DifferencesOf(trial int, f *evidence.Finding) []Difference {
	if f.Outcome == evidence.Stuck {
		return nil
	}
	t := &h.Trials[trial]
	all := slices.Clone(t.Totals)
	if m := h.Harmed(trial, f); m != nil {
		all = slices.Concat(m.Differences, all)
	}
	if f.ExposedBy == "" {
		return all
	}
	if t.Experiment != nil {
		all = append(all, t.Experiment.Bookkeeping...)
	}
	// An observation is about one place, and the trial may have another finding.
	return slices.DeleteFunc(all, func(d Difference) bool { return !d.StatedBy(f) })
}

// DamageOf is DifferencesOf with one difference for each further place that the trial has changed. Missing rows, events
// and calls come first, then extra ones, and then other values.
func (h *History) DamageOf(trial int, f *evidence.Finding) []Difference {
	all, e := h.DifferencesOf(trial, f), h.Trials[trial].Experiment
	if e == nil || f.ExposedBy != "" || f.Outcome == evidence.Stuck {
		return all
	}
	var further []Difference
	for _, m := range h.Messages {
		if m.Trial == trial {
			further = append(further, m.Differences...)
		}
	}
	for _, m := range e.Earlier {
		further = append(further, m.Differences...)
	}
	for _, d := range append(further, e.Further...) {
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
func (h *History) Sole(trial int) *Message {
	t := &h.Trials[trial]
	if t.Fault.Messages > 1 || t.FaultKind().Doubles {
		return nil
	}
	for i, m := range h.Messages {
		arrives := func(o moment.Moment) bool { return o.Arrives() && slices.Contains(o.Numbers, m.Number) }
		if m.Trial == trial && (!slices.ContainsFunc(t.Timeline.Work, moment.Moment.Arrives) || slices.ContainsFunc(t.Timeline.Work, arrives)) {
			return &h.Messages[i]
		}
	}
	return nil
}

// Run returns what the program has done in a trial that shows a defect. It is empty for the history of an earlier release.
func (h *History) Run(trial int) steps.Run {
	t := &h.Trials[trial]
	r := steps.Run{Path: h.Profile.One, DetachedAcks: h.Profile.Source.DetachedAcks}
	if !t.Timeline.Followed {
		return r
	}
	r.Before, r.After, r.Last = t.Timeline.Work, t.Timeline.Recovery, t.fateOfStruck(&h.Profile)
	if m := h.Sole(trial); m != nil {
		r.Only = m.Number
	}
	return r
}

// BaselineRace returns two handlers that have updated a shared row at once in the baseline run, if that run has left
// another value there than the same messages leave one by one. A message that lacks a row of its own has another
// cause, which may also explain that value.
func (h *History) BaselineRace() (race [2]steps.Attempt, found bool) {
	lacksRow := func(d Difference) bool { return d.Whole && !d.Surplus && d.Event() == "" }
	if slices.ContainsFunc(h.Messages, func(m Message) bool { return m.Trial == 0 && slices.ContainsFunc(m.Differences, lacksRow) }) {
		return race, false
	}
	return steps.Overlap(h.Profile.Many, func(table string) bool {
		return slices.ContainsFunc(h.Trials[0].Totals, func(d Difference) bool { return strings.Contains("."+d.Place, "."+table+".") })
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
