package assert

import (
	"slices"

	"github.com/mqlab/mqlab/evidence"
)

// Found returns the report of a run that has a finding. A finding depends on the history of the
// whole test, so the record of a single fault stores the finding.
func Found(run *evidence.Run) *Report {
	f, a := run.Record.Finding, exactlyOnce()
	r := &Report{
		Product:   run.Product,
		Lab:       run.Lab,
		Run:       run.Record.Run,
		Dir:       run.Dir,
		File:      f.Lab,
		Simulated: run.Record.Broker.Simulated(),
		Spoiled:   slices.Concat(run.Altered, run.Unreadable()),
		Finding:   f,
	}
	res := Result{Name: a.Name, Outcome: OutcomeOf(f), Want: a.Want.String(), ChecksDelivery: true}
	switch {
	case len(r.Spoiled) > 0:
		res.Outcome, res.Reason = Inconclusive, r.Spoiled[0]
	case res.Outcome == Held:
		res.Value = valueOf(Balance{})
	case res.Outcome == Violated:
		res.Value = valueOf(Balance{Lost: f.With(evidence.Lost), Doubled: f.With(evidence.Duplicated)})
		res.Why, res.Reason = a.Why, f.Reason
		if f.Outcome == evidence.Stuck || f.Outcome == evidence.Reordered || f.With(f.Outcome) == nil {
			res.Value = Value{Text: string(f.Outcome)}
		}
		if ids := f.With(f.Outcome); len(ids) > 0 {
			res.Message, res.Timeline = ids[0], linesAbout(run, ids[0])
		}
	default:
		res.Reason = f.Reason
	}
	for _, m := range f.Messages {
		if len(r.Spoiled) > 0 {
			m.Outcome = ""
		}
		r.Account = append(r.Account, Entry{
			Key:      m.ID,
			Produced: true,
			Rows:     m.Times,
			Queued:   m.Outcome == evidence.Stuck,
			Fate:     Fate(m.Outcome),
		})
	}
	if f.Outcome.Failed() && len(r.Spoiled) == 0 {
		if r.Plain = []string{f.String()}; f.Advice != "" {
			r.Plain = append(r.Plain, "To fix: "+f.Advice)
		}
	}
	r.Results = []Result{res}
	return r
}

// linesAbout returns the lines about a message and about the fault.
func linesAbout(run *evidence.Run, id string) []Evidence {
	var lines []evidence.LogLine
	for _, s := range run.Steps {
		lines = append(lines, s.Lines...)
	}
	return evidenceOf(slices.DeleteFunc(lines, func(l evidence.LogLine) bool {
		return l.Get("messageId") != id && l.Get("fault") == ""
	}))
}

// OutcomeOf returns the meaning of a finding for a verdict.
func OutcomeOf(f *evidence.Finding) Outcome {
	switch {
	case f.Outcome == evidence.Once, f.Warning:
		return Held
	case f.Outcome.Failed():
		return Violated
	case f.Outcome == evidence.Inconclusive, f.Required:
		return Inconclusive
	}
	return Skipped
}
