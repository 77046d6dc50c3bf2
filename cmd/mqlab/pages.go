package main

import (
	"fmt"
	"path/filepath"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/console"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/testcmd"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/expected"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/report/page"
	"github.com/mqlab/mqlab/report/testreport"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// load reads and judges a run folder, which may be incomplete.
func (a *app) load(dir string) (page.Run, error) {
	run, err := evidence.LoadRun(dir, true)
	if err != nil {
		return page.Run{}, exit.EnvironmentError(err)
	}
	r, err := a.judge(run)
	if err != nil {
		return r, fmt.Errorf("read the run in %s: %w", dir, err)
	}
	own, err := scenario.NewCatalogue(labs.Files(), expected.Files(), products.Registry()).Load(r.Lab.ID)
	r.BuiltIn = err == nil && own.Apply(r.Lab.Changed) == nil && isBuiltIn(r.Lab, own)
	return r, nil
}

// isBuiltIn reports whether a saved run had the scenario of the built-in lab. Older runs name a
// file in the broker's folder, even if the built-in file is shared today.
func isBuiltIn(saved, builtIn *scenario.Lab) bool {
	samePath := saved.File.Path == builtIn.File.Path || saved.File.Path == "labs/"+builtIn.ID+".yaml"
	return samePath && withoutProse(saved.Scenario) == withoutProse(builtIn.Scenario)
}

// withoutProse encodes what a scenario does. A later release may describe the same lab in other words.
func withoutProse(sc scenario.Scenario) string {
	sc.Summary, sc.Lesson = "", ""
	return source.Encode(sc)
}

// faultRun reads the folder of a test's fault. The test's folder dir may have moved since the test.
func faultRun(dir string, saved report.Run) (*evidence.Run, error) {
	run, err := evidence.LoadRun(filepath.Join(dir, filepath.Base(saved.Dir)), true)
	switch {
	case err != nil:
		return nil, exit.EnvironmentError(err)
	case run.Record == nil || run.Record.Finding == nil:
		return nil, exit.EnvironmentError(fmt.Errorf("read the run in %s: %s is missing or has no finding", run.Dir, evidence.RecordFile))
	case len(run.Altered) > 0:
		return nil, exit.EnvironmentError(fmt.Errorf("read the run in %s: %s", run.Dir, run.Altered[0]))
	}
	return run, nil
}

// writeHistory writes the report of a test from its history alone.
func (a *app) writeHistory(t *testreport.Test, file string, html bool) error {
	var runs []page.Run
	all := t.Runs()
	for i, run := range all {
		runs = append(runs, page.Run{Evidence: run, LastWords: t.Trial(i).Timeline.LastWords})
	}
	return a.writeTest(t.Document(all, exit.CodeOf), t.Lab, runs, file, html)
}

// writeTest writes the report of a test. l has the test's settings, and runs the evidence of each finding.
func (a *app) writeTest(d *report.Document, l *scenario.Lab, runs []page.Run, file string, html bool) error {
	driver, err := products.DriverOf(l.Product)
	if err != nil {
		return exit.EnvironmentError(err)
	}
	for i := range runs {
		r := &runs[i]
		r.Lab, r.Driver, r.Report = l, driver, assert.Found(r.Evidence)
	}
	p := page.OfTest(d, runs, testcmd.Surroundings())
	if html {
		return a.WriteReport(console.HTML, file, p.HTML)
	}
	return a.WriteReport(console.Markdown, file, p.Markdown)
}
