package testreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/verdict"
)

// Join returns the document of a whole test. documents holds its parts in order, with nil for a missing part.
// The result has no exit code.
func Join(documents []*report.Document) (*report.Document, error) {
	var parts []part
	var gaps []report.Run
	var whole *report.Test
	for i, d := range documents {
		if d != nil && parts == nil {
			whole = new(*d.Test)
		}
		if d == nil || d.Test.Outcome == report.Failed {
			gaps = append(gaps, gap(fmt.Sprintf("part %d/%d", i+1, len(documents)), d))
			continue
		}
		p, err := openPart(d)
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", d.File, err)
		}
		parts = append(parts, p)
	}
	if err := samePlan(parts); err != nil {
		return nil, err
	}
	d := &report.Document{Test: whole}
	if whole.Part = nil; parts != nil {
		sumUp(d, parts)
	}
	if gaps != nil {
		withGaps(d, gaps)
	}
	return d, nil
}

// gap describes a part without a verdict.
func gap(name string, d *report.Document) report.Run {
	r := report.Run{Lab: name, Outcome: report.Failed, Error: "the report is missing"}
	if d != nil {
		r.Error = strings.TrimPrefix(d.Test.Summary, report.NoVerdict)
	}
	return r
}

// withGaps takes the verdict from a test that lacks parts, unless another part has failed.
func withGaps(d *report.Document, gaps []report.Run) {
	t, why := d.Test, gaps[0].Lab+": "+gaps[0].Error
	for _, r := range gaps {
		r.Test = t.Name
		d.Runs = append(d.Runs, r)
	}
	t.Partial, t.Hazards, t.LastLine, t.Limits = true, nil, "", nil
	if t.Outcome == assert.Violated {
		t.Summary = "NOT SAFE: " + t.Headline + "; " + why
	} else {
		t.Outcome, t.Summary, t.Headline = report.Failed, report.NoVerdict+why, ""
	}
}

// sumUp judges the findings of all parts together. d.Test begins as a copy of the first part.
func sumUp(d *report.Document, parts []part) {
	var trials, others []report.Run
	var tables []history.Table
	whole, h := d.Test, *parts[0].History
	h.Setup.Choice.Part, whole.Starts, whole.Lab, whole.Path = history.Part{}, 0, "", nil
	for _, p := range parts {
		test, runs := p.document.Test, p.document.Runs
		trials, others = unite(trials, runs[:test.Part.Trials]), unite(others, runs[test.Part.Trials:])
		addLimits(&h, p.History)
		tables = append(tables, p.History.Table)
		whole.Starts, whole.Seconds = whole.Starts+test.Starts, max(whole.Seconds, test.Seconds)
		whole.RequireSafe = whole.RequireSafe || test.RequireSafe
		whole.Notes, whole.Guesses = union(whole.Notes, test.Notes), union(whole.Guesses, test.Guesses)
	}
	d.Runs, h.Trials = append(trials, others...), make([]history.Trial, len(trials))
	h.Table = history.Join(tables...)
	t := &Test{History: &h, Lab: parts[0].Lab}
	for i, r := range d.Runs {
		d.Runs[i].Test = whole.Name // by default each part is named after its own queue
		t.Findings = append(t.Findings, *r.Report.Finding)
	}
	whole.Outcome, whole.Summary, whole.Partial = verdict.Of(t.Findings), t.summary(), t.partial()
	whole.Hazards, whole.Conditions, whole.Compared = t.hazards(), t.conditions(), t.compared()
	whole.Table, whole.Scope = t.table(), t.scope()
	_, whole.Headline = t.headline()
	if i := slices.IndexFunc(t.Findings, func(f evidence.Finding) bool { return f.Fails() }); i >= 0 {
		whole.Summary += reproduce + source.Shell(t.Findings[i].Lab)
	}
	t.conclude(d)
}

// unite adds the runs of a part to those of the earlier parts. Where parts overlap, the worst result stands.
func unite(earlier, runs []report.Run) []report.Run {
	all := slices.Clone(earlier)
	for _, r := range runs {
		f := r.Report.Finding
		switch i := slices.IndexFunc(earlier, func(o report.Run) bool { return o.Report.Finding.Fault == f.Fault }); {
		case f.Reason == history.LeftOutBySplit:
		case i < 0:
			all = append(all, r)
		case worse(f, all[i].Report.Finding):
			all[i] = r
		}
	}
	return all
}

func worse(a, b *evidence.Finding) bool {
	rank := func(f *evidence.Finding) int {
		return slices.Index([]assert.Outcome{assert.Skipped, assert.Held, assert.Inconclusive, assert.Violated}, assert.OutcomeOf(f))
	}
	return cmp.Or(rank(a)-rank(b), verdict.Gravity(a)-verdict.Gravity(b)) > 0
}

// addLimits lets everything that limits the verdict of a part limit the verdict of the whole.
func addLimits(whole, part *history.History) {
	c, o := &whole.Course, &part.Course
	whole.State.Gaps = union(whole.State.Gaps, part.State.Gaps)
	for name, fed := range o.Subscriptions {
		if known, both := c.Subscriptions[name]; both {
			c.Subscriptions[name] = known || fed
		}
	}
	c.Shortened, c.Interrupted = c.Shortened || o.Shortened, c.Interrupted || o.Interrupted
	c.Obstacle, whole.NoLines = cmp.Or(c.Obstacle, o.Obstacle), cmp.Or(whole.NoLines, part.NoLines)
	whole.Libraries = union(whole.Libraries, part.Libraries)
	if o.OverBudget {
		c.OverBudget, whole.Setup.Choice.Budget = true, part.Setup.Choice.Budget
	}
	if o.Stage != c.Stage {
		c.Stage, c.Obstacle = history.Faults, cmp.Or(c.Obstacle, "a part has ended early")
	}
	if o.Waited < c.Waited {
		c.Waited, c.Horizon = o.Waited, o.Horizon
	}
}

func union[T comparable](a, b []T) []T {
	return slices.Concat(a, slices.DeleteFunc(slices.Clone(b), func(v T) bool { return slices.Contains(a, v) }))
}
