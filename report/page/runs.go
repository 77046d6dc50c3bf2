package page

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

const (
	// MostRuns is the number of runs that fit side by side.
	MostRuns = 3
	// mostRows bounds the events in the timeline of a run.
	mostRows = 120
	// mostListed bounds lists of messages, sentences and log lines.
	mostListed = 12
)

// summary is everything about a run except its timeline.
type summary struct {
	Name, Lab        string
	Badge            label
	Score, Headline  string
	Scenario, Lesson string
	Designs          []string
	Notes            []string
	Fates            []fate
	MoreFates        int
	Facts            []fact
	Assertions       []assertion
	Files            []source.File
}

// fate is the result for a message.
type fate struct {
	Message string
	Word    label
	Count   string
}

type assertion struct {
	assert.Result
	Badge label
	Lines []logLine
	More  int
}

// logLine is a line of evidence. Row is the ID of its row in the timeline, if any.
type logLine struct{ Place, Text, Row string }

// OfRuns returns the page of a run, or of up to MostRuns runs side by side. surroundings are
// arguments and variables whose secrets must not appear.
func OfRuns(runs []Run, surroundings []string) *Page {
	names := namesOf(runs)
	p := &Page{Chart: newChart("e", mostRows, runs, names), Code: listingsOf(runs)}
	for i, r := range runs {
		p.Runs = append(p.Runs, summarize(r, names[i], p.Chart.Columns[i].rows))
	}
	p.Title = runs[0].Lab.ID + ": " + p.Runs[0].Headline
	if len(runs) > 1 {
		p.Title = fmt.Sprintf("%d runs side by side", len(runs))
		if sameFault(runs) && distinct(runs, designOf) != nil {
			p.Title = fmt.Sprintf("The same fault in %d designs", len(runs))
		}
	}
	return p.clean(labsOfRuns(runs), surroundings)
}

func sameFault(runs []Run) bool {
	faults := func(r Run) (all string) {
		for _, s := range r.Lab.Scenario.Steps {
			for _, f := range s.Faults() {
				all += fmt.Sprintln(f.Kind, f.How, f.Where, f.Moment)
			}
			all += s.Broker
		}
		return all
	}
	return faults(runs[0]) != "" && !slices.ContainsFunc(runs, func(r Run) bool { return faults(r) != faults(runs[0]) || r.Lab.Changed.Hold != "" })
}

func designOf(r Run) string { return append(designs(&r.Lab.Scenario), fact{Code: r.Lab.ID})[0].Code }

func producerOf(r Run) string {
	return append(producers(&r.Lab.Scenario), fact{Code: scenario.DefaultProducer})[0].Code
}

// namesOf returns the simplest names that tell the runs apart.
func namesOf(runs []Run) []string {
	for _, name := range []func(Run) string{designOf, producerOf, func(r Run) string { return r.Lab.ID + r.Lab.Changed.String() }} {
		if names := distinct(runs, name); names != nil {
			return names
		}
	}
	return []string{"first run", "second run", "third run"}
}

// distinct returns the names of the runs, or nil if two names are equal.
func distinct(runs []Run, name func(Run) string) (names []string) {
	for _, r := range runs {
		if slices.Contains(names, name(r)) {
			return nil
		}
		names = append(names, name(r))
	}
	return names
}

func summarize(r Run, name string, rows map[string]string) summary {
	l, rep := r.Lab, r.Report
	s := summary{Name: name, Lab: l.ID, Badge: badge(rep.Outcome(), "PASS", "FAIL"), Headline: headline(rep),
		Scenario: l.Scenario.Summary, Lesson: l.Scenario.Lesson}
	if changed := l.Changed.String(); changed != "" { // the lab's own words may no longer be true
		s.Scenario, s.Lesson = "changed with"+changed, ""
	}
	held, notes := 0, slices.Concat(rep.Plain[min(1, len(rep.Plain)):], rep.Spoiled)
	for _, res := range rep.Results {
		s.Assertions = append(s.Assertions, assertionOf(res.InWords(), rows))
		if res.Outcome == assert.Held {
			held++
		} else if res.Outcome != assert.Violated && !slices.Contains(notes, res.Reason) {
			notes = append(notes, res.Reason)
		}
	}
	s.Score = fmt.Sprintf("%d of %s passed on %s", held, plural(len(rep.Results), "assertion"), circumstances(r)[0].Text)
	for _, all := range [][]fact{producers(&l.Scenario), designs(&l.Scenario)} {
		if len(all) == 1 && all[0].Text != "" {
			s.Designs = append(s.Designs, "The "+strings.ToLower(all[0].Name)+": "+all[0].Text)
		}
	}
	s.Notes, _ = some(notes)
	s.Fates, s.MoreFates = some(fates(rep))
	s.Facts = slices.Concat(producers(&l.Scenario), designs(&l.Scenario), settings(&l.Scenario), circumstances(r),
		[]fact{{Name: "Run again", Code: "mqlab run " + source.Shell(r.labArguments()...) + l.Changed.String()}})
	s.Files = []source.File{{Path: "The lab file " + path.Base(l.File.Path), Text: l.File.Text}}
	if l.Expected.Text != "" {
		s.Files = append(s.Files, source.File{Path: "The expected file", Text: l.Expected.Text})
	}
	return s
}

func headline(r *assert.Report) string {
	return strings.Replace(r.Headline(), "as predicted: ", "As predicted, ", 1)
}

// some returns the beginning of a list and the length of the rest.
func some[T any](all []T) (first []T, more int) {
	return all[:min(len(all), mostListed)], max(0, len(all)-mostListed)
}

// fates returns the proven results, those other than "once" first.
func fates(r *assert.Report) []fate {
	var unusual, once []fate
	for _, e := range r.Account {
		f := fate{e.Key, label{string(fateOf(e)), odd}, plural(e.Rows, "row")}
		if e.Effects > 0 {
			f.Count += ", " + plural(e.Effects, "side effect")
		}
		switch fateOf(e) {
		case "":
		case assert.Once:
			f.Word.Class = good
			once = append(once, f)
		case assert.Lost, assert.Duplicated, assert.Phantom, assert.Fate(evidence.Stuck):
			f.Word = label{strings.ToUpper(f.Word.Text), bad}
			fallthrough
		default:
			unusual = append(unusual, f)
		}
	}
	return append(unusual, once...)
}

// fateOf does not let a repair pass for a success.
func fateOf(e assert.Entry) assert.Fate {
	if e.Repaired {
		return "lost, then repaired"
	}
	return e.Fate
}

func assertionOf(res assert.Result, rows map[string]string) assertion {
	lines, _ := some(slices.Concat(res.Proof, res.Evidence))
	a := assertion{Badge: badge(res.Outcome, "PASS", "FAIL"), More: res.Counted + len(res.Evidence) - len(lines),
		Result: assert.Result{Name: res.Name, Value: assert.Value{Text: res.Text}, Want: res.Want, Measured: res.Measured, Reason: res.Reason, Why: res.Why}}
	for _, v := range lines {
		place := fmt.Sprintf("%s:%d", v.File, v.Line)
		a.Lines = append(a.Lines, logLine{place, cmp.Or(v.Brief, v.Text), rows[place]})
	}
	return a
}

// labArguments returns the arguments of `mqlab run` that select the lab on the run's broker only.
func (r Run) labArguments() []string {
	l := r.Lab
	dir, shared := strings.CutSuffix(l.File.Path, path.Join("labs", scenario.Any, l.Name+".yaml"))
	switch {
	case r.BuiltIn:
		return []string{l.ID}
	case shared:
		return []string{l.ID, "--labs", path.Clean(dir)}
	}
	return []string{l.File.Path}
}
