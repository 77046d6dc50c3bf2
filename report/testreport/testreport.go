// Package testreport turns the history of a `mqlab test` into its document, its labs and its run folders.
package testreport

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/blame"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/verdict"
)

// Test is a judged history.
type Test struct {
	History  *history.History
	Lab      *scenario.Lab // has the test's settings
	Dir      string        // holds the labs and the run folders
	Findings []evidence.Finding
}

// Judge judges the history of a test whose folder is dir.
func Judge(h *history.History, l *scenario.Lab, dir string) *Test {
	findings := verdict.Findings(h)
	blame.Assign(h, findings)
	return &Test{History: h, Lab: l, Dir: dir, Findings: findings}
}

// Trial returns the trial of a finding. The trial is empty if the finding is about a group of untried faults.
func (t *Test) Trial(finding int) history.Trial {
	if i := t.History.Exposing(t.Findings, finding); i >= 0 {
		return t.History.Trials[i]
	}
	return history.Trial{Span: history.Span{Began: t.History.Course.Ended}}
}

// Runs returns the evidence of each finding, without reading a run folder.
func (t *Test) Runs() (runs []*evidence.Run) {
	for i, file := range t.labFiles() {
		run := t.run(i, file)
		if run.Dir = t.Dir; len(t.History.Folders) == len(t.Findings) {
			folder := filepath.Base(string(t.History.Folders[i]))
			run.Dir = filepath.Join(t.Dir, folder)
			_, run.Record.Run, _ = strings.Cut(folder, "-")
		}
		runs = append(runs, run)
	}
	return runs
}

// labFiles returns the lab that repeats each finding.
func (t *Test) labFiles() (files []source.File) {
	taken := map[string]bool{}
	for i, faults := range verdict.Repeating(t.History, t.Findings) {
		fault := t.Findings[i].Fault
		name := scenario.Kebab(fault)
		for n := 2; taken[name]; n++ {
			name = fmt.Sprintf("%s-%d", scenario.Kebab(fault), n)
		}
		taken[name] = true
		path := filepath.ToSlash(filepath.Join(t.Dir, name+".yaml"))
		files = append(files, source.File{Path: path, Text: t.labWith(fault, faults, t.observed(i)...)})
	}
	return files
}

// observed returns the hazard of a finding that is an observation.
func (t *Test) observed(finding int) []string {
	if hazard := t.Findings[finding].Hazard; finding >= len(t.History.Trials) && hazard != "" {
		return []string{hazard}
	}
	return nil
}

// labWith returns the text of the test's lab with other faults. strict names the observations to judge.
func (t *Test) labWith(name string, faults []scenario.Injection, strict ...string) string {
	sc, test := t.Lab.Scenario, *t.Lab.Scenario.Test
	test.Faults, test.Strict = faults, strict
	sc.Summary, sc.Messages, sc.Test = strings.Join(test.Subject(), " ")+": "+name, nil, &test
	return source.Encode(sc)
}

// Document returns the findings and the verdict. runs is the result of Runs or Save, and exit
// returns the exit code for an outcome.
func (t *Test) Document(runs []*evidence.Run, exit func(assert.Outcome) int) *report.Document {
	h, test := t.History, t.Lab.Scenario.Test
	var all []report.Run
	stories := Stories(h, t.Findings)
	for i, run := range runs {
		found, record := assert.Found(run), run.Record
		all = append(all, report.Run{
			Lab:     t.Lab.Product + "/" + strings.TrimSuffix(filepath.Base(record.Scenario.Path), ".yaml"),
			Test:    h.Setup.Name,
			Round:   1,
			Outcome: found.Outcome(),
			Exit:    exit(found.Outcome()),
			Seconds: record.Ended.Sub(record.Started).Seconds(),
			Dir:     filepath.ToSlash(run.Dir),
			Client:  h.Setup.Client,
			Broker:  h.Setup.Broker,
			Report:  found,
			Story:   stories[i],
		})
	}
	outcome := verdict.Of(t.Findings)
	_, headline := t.headline()
	next, path := t.nextStep(runs)
	var changes []string
	if h.Trials != nil && h.Trials[0].Comparison != nil {
		changes = h.State.Compared
	}
	d := report.New(h.Setup.Version, exit(outcome), all)
	d.Test = &report.Test{
		Outcome:     outcome,
		Summary:     t.summary() + next + path,
		Command:     test.Subject(),
		Destination: h.Profile.Source.Name,
		Request:     test.Request,
		Events:      test.Events,
		Probe:       test.Probe,
		MoreProbes:  test.MoreProbes,
		Baseline:    describe(&h.Profile),
		Started:     h.Course.Started.UTC(),
		Seconds:     h.Course.Ended.Sub(h.Course.Started).Seconds(),
		Starts:      h.Course.Starts,
		Name:        h.Setup.Name,
		File:        h.Setup.File,
		Line:        h.Setup.Line,
		Partial:     t.partial(),
		Dry:         h.Setup.Choice.Dry,
		Meeting:     h.Setup.Choice.Meeting,
		Hazards:     t.hazards(),
		Conditions:  t.conditions(),
		Headline:    headline,
		Invocation:  h.Setup.Invocation,
		Lab:         t.labWith("all faults", h.FaultsOf(h.Struck())),
		Waited:      h.Course.Waited.Seconds(),
		Skipped:     h.Course.Horizon.Skipped.Seconds(),
		Masks:       h.State.Masks,
		Changes:     changes,
		Compared:    t.compared(),
		Table:       t.table(),
		Logs:        logsOf(h),
		Undone:      h.State.Undone,
		Scope:       t.scope(),
		Notes:       t.Notes(),
		Guesses:     guesses(&h.Profile),
		Part:        t.part(),
		RequireSafe: h.Setup.Choice.RequireSafe,
	}
	d.Test.Unfed, _ = h.Unfed()
	unfinished := h.Course.Interrupted && h.Course.Stage == history.Baseline
	if p := &h.Profile; !t.BaselineFailed() && !unfinished {
		d.Test.Units, d.Test.Background = units.Path(Located(h)), units.Background(p.Habits, p.Noise, slices.Concat(p.One, p.Many))
	}
	if t.conclude(d); next != "" && next != reproduce { // each defect has that command
		d.Test.Limits = append(d.Test.Limits, strings.TrimPrefix(next, ". ")+path)
	}
	d.Exit = exit(d.Test.Standing())
	for _, p := range h.Path {
		d.Test.Path = append(d.Test.Path, report.Point{Name: p.Name, Run: p.Trial})
	}
	return d
}

const reproduce = ". Reproduce: mqlab run "

// nextStep returns the end of the summary: the command that shows a failure. A history may have
// come without the files that the command needs.
func (t *Test) nextStep(runs []*evidence.Run) (words, path string) {
	h := t.History
	failure := h.SimplestFailure(t.Findings)
	if failure < 0 {
		failure = max(0, slices.IndexFunc(t.Findings, func(f evidence.Finding) bool { return f.Fails() }))
	}
	lab := runs[failure].Record.Scenario.Path
	switch outcome := verdict.Of(t.Findings); {
	case outcome == assert.Held, !exists(lab):
	case outcome == assert.Violated:
		return reproduce, source.Shell(lab)
	case len(runs) == 1:
		return ". Details: mqlab show ", source.Shell(filepath.ToSlash(runs[0].Dir))
	}
	return "", ""
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// worst returns the index of the worst finding. The last fault wins a tie.
func (t *Test) worst() (worst int) {
	for i := range t.Findings {
		if verdict.Gravity(&t.Findings[i]) >= verdict.Gravity(&t.Findings[worst]) {
			worst = i
		}
	}
	return worst
}

// run returns the evidence of a finding. file is the lab that repeats the finding.
func (t *Test) run(i int, file source.File) *evidence.Run {
	setup, trial, finding := &t.History.Setup, t.Trial(i), t.Findings[i]
	finding.Lab = file.Path
	began := cmp.Or(trial.Span.Began, t.History.Course.Started) // a fault may not have been tried
	return evidence.RunOf(&evidence.Record{
		Product:  t.Lab.Product,
		Lab:      t.Lab.Name,
		Started:  began.UTC(),
		Ended:    cmp.Or(trial.Span.Ended, began).UTC(),
		Broker:   setup.Broker,
		Version:  setup.Version,
		Client:   setup.Client,
		Scenario: file,
		Finding:  &finding,
	}, slices.Concat(t.timelineLines(&trial.Timeline), t.probeLines(&finding)))
}
