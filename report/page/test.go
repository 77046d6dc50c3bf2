package page

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/report/timeline"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// mostFaultRows bounds the events in the timeline of a fault.
const mostFaultRows = 24

// test is the report of `mqlab test`.
type test struct {
	Badge                      label
	Command, Summary, Headline string
	Broker, Lead, Term         string
	Hazards                    []hazard
	Defects                    []defect
	Problems                   []string
	Facts                      []fact
	StripNote, TimelineNote    string
	Strip                      []point
	Table                      *overview
	Faults                     []fault // failures first
	Method, Limits, Guesses    []string
	Work                       string // the path of a message
	Invocation, Lab            string
}

// hazard is the result for an event of production, with the faults that need attention.
type hazard struct {
	ID, Text string
	Class    class
	Lines    []string
}

func hazardsOf(d *report.Document) (all []hazard) {
	classes := map[report.Status]class{report.StatusOK: good, report.StatusNotApplicable: good, report.StatusFailed: bad}
	for _, h := range d.Test.Hazards {
		all = append(all, hazard{h.ID, h.Text, cmp.Or(classes[h.Status], odd), d.Remarks(h)})
	}
	return all
}

// point is a cell of the strip. Link is the ID of the fault at this point, if any.
type point struct {
	Name, Link string
	Word       label
}

type fault struct {
	ID, Name string
	Word     label
	Result   string // as on the terminal
	Reason   string
	Story    string
	Open     bool // the report shows the timeline without being asked
	Chart    *chart
	Output   string // the program's last lines, if the program was stuck or there is no result
	Lab      source.File
}

// OfTest returns the page of a test. runs are the folders of d.Runs, all with the same lab.
// surroundings are arguments and variables whose secrets must not appear.
func OfTest(d *report.Document, runs []Run, surroundings []string) *Page {
	sc := &runs[0].Lab.Scenario
	t := &test{Badge: badge(d.Test.Outcome, report.Passing(d.Test.Partial), "NOT SAFE"), Command: source.Shell(d.Test.Command...), Summary: d.Test.Summary,
		Headline: capital(cmp.Or(d.Test.Headline, d.Test.Summary)), Defects: defectsOf(d), Facts: append(settings(sc), circumstances(runs[0])...),
		Invocation: d.Test.Invocation, Lab: d.Test.Lab}
	for _, line := range d.Test.Scope {
		name, text, _ := strings.Cut(line, ": ")
		t.Facts = append(t.Facts, fact{Name: capital(name), Text: text})
	}
	t.Hazards = hazardsOf(d)
	for _, line := range d.Test.Work() {
		t.Work += source.Printable(line, ' ') + "\n"
	}
	if runs[0].Lab.Product != brokers.NoProduct {
		t.Broker = "on " + circumstances(runs[0])[0].Text
	}
	t.explain(d)
	if sc.Jobs() {
		t.explainJobs()
	}
	for i, r := range runs {
		t.Faults = append(t.Faults, faultOf(d, i, r))
	}
	if len(runs) > 1 {
		t.Strip = strip(d.Test.Path, t.Faults)
	} else if d.Test.Outcome == assert.Held {
		t.Badge = label{"NO VERDICT", odd}
	}
	t.Table = tableOf(d.Test.Table, t.Faults)
	t.arrange()
	return (&Page{Title: t.Badge.Text + ": " + t.Command, Test: t}).clean(labsOfRuns(runs[:1]), surroundings)
}

// arrange puts the failures first, and among them the simplest: those of the strip. If nothing has
// failed, arrange opens a crash that shows a redelivery.
func (t *test) arrange() {
	rank := func(f fault) int {
		n := 2 * slices.Index([]class{bad, odd, good}, f.Word.Class)
		if f.Open && t.inStrip(f) {
			n--
		}
		return n
	}
	slices.SortStableFunc(t.Faults, func(a, b fault) int { return rank(a) - rank(b) })
	for _, shows := range []func(fault) bool{
		func(f fault) bool { return f.Open },
		func(f fault) bool { return f.Name == "before the ack" && f.Reason != "" },
		func(f fault) bool { return f.Story != "" },
		func(fault) bool { return true },
	} {
		if i := slices.IndexFunc(t.Faults, func(f fault) bool { return f.Chart != nil && shows(f) }); i >= 0 {
			t.Faults[i].Open = true
			return
		}
	}
}

func faultOf(d *report.Document, i int, r Run) fault {
	found := d.Runs[i].Report.Finding
	f := fault{ID: fmt.Sprint("f", i), Name: found.Fault, Word: label{string(found.Outcome), odd}, Result: d.Result(i), Reason: found.Reason,
		Open: found.Outcome.Failed() && found.Condition == "", Lab: source.File{Path: path.Base(found.Lab), Text: r.Evidence.Record.Scenario.Text}}
	if found.Outcome == evidence.NotTried {
		return f
	}
	f.Chart = newChart(f.ID+"-", mostFaultRows, []Run{r}, []string{f.Name})
	if found.Where != "" {
		f.Story = fmt.Sprintf("%s. The exact moment: %s.", timeline.Action(found.How), found.Where)
	}
	switch {
	case found.Outcome == evidence.Once:
		f.Word.Class, f.Reason = good, proof(found, r)
		return f
	case d.Runs[i].Outcome == assert.Violated:
		f.Word = label{strings.ToUpper(f.Word.Text), bad}
	case found.Condition != "":
		f.Reason += " (a condition: safe only if " + found.Condition + ")"
	case found.Outcome.Failed():
		f.Reason += " (does not count for the verdict)"
	}
	f.Output = r.LastWords
	return f
}

// proof says how the messages of a harmless fault were handled.
func proof(f *evidence.Finding, r Run) string {
	again := map[string]bool{}
	for _, e := range timeline.Events(r.Evidence.Moments, r.Lab, r.Driver) {
		if e.Kind == "received" && e.Tone == timeline.Odd {
			again[e.Message] = true
		}
	}
	text := fmt.Sprintf("%s sent, %d delivered again, each found once", plural(len(f.Messages), "message"), len(again))
	if aside := len(f.With(evidence.SetAside)); aside > 0 {
		text = fmt.Sprintf("%s sent, %d set aside, each of the others found once", plural(len(f.Messages), "message"), aside)
	}
	if f.How == scenario.HowKill && f.Where == "" {
		return "no crash, because the program made no write after its ack; " + text
	}
	return text
}

// strip returns the crash points in order. Neighbours without a crash share a cell.
func strip(points []report.Point, faults []fault) (cells []point) {
	untried := 0
	for _, p := range points {
		if p.Run > 0 {
			cells, untried = append(cells, point{p.Name, faults[p.Run].ID, faults[p.Run].Word}), 0
		} else if untried++; untried == 1 {
			cells = append(cells, point{Name: p.Name, Word: label{string(evidence.NotTried), odd}})
		} else {
			cells[len(cells)-1].Name = plural(untried, "point")
		}
	}
	return cells
}

// Harmless returns the faults that left every message handled once and whose timelines are closed.
func (t *test) Harmless() []fault {
	return slices.DeleteFunc(slices.Clone(t.Faults), func(f fault) bool { return f.Open || f.Word.Class != good })
}

// Elsewhere returns the failures that the strip does not show.
func (t *test) Elsewhere() []fault {
	return slices.DeleteFunc(slices.Clone(t.Faults), func(f fault) bool { return f.Word.Class != bad || t.inStrip(f) })
}

func (t *test) inStrip(f fault) bool {
	return slices.ContainsFunc(t.Strip, func(p point) bool { return p.Link == f.ID })
}
