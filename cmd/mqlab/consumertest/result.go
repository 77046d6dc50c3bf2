package consumertest

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/cmd/mqlab/report"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/source"
)

// Result is a finished test.
type Result struct {
	report.Test
	Dir  string       // holds the labs and the run folders
	Runs []report.Run // one for each finding; the baseline run comes first
}

// result saves a lab and a run folder for each trial.
func (t *Test) result(done *transcript) (*Result, error) {
	r := &Result{Test: done.Test, Dir: filepath.Join(t.Runs, t.Lab.Product, t.Lab.Name)}
	if err := os.MkdirAll(r.Dir, 0o777); err != nil {
		return nil, fmt.Errorf("save the test: %w", err)
	}
	taken := map[string]bool{}
	for _, d := range done.Trials {
		name := Kebab(d.Finding.Fault)
		for n := 2; taken[name]; n++ {
			name = fmt.Sprintf("%s-%d", Kebab(d.Finding.Fault), n)
		}
		taken[name] = true
		run, err := t.save(d, r.Dir, name)
		if err != nil {
			return nil, fmt.Errorf("save the fault %q: %w", d.Finding.Fault, err)
		}
		r.Runs = append(r.Runs, run)
	}
	r.Summary += r.nextStep(done)
	return r, nil
}

// nextStep returns the end of the summary: the command that shows a failure.
func (r *Result) nextStep(done *transcript) string {
	lab := source.Shell(r.Runs[done.Failure].Report.Finding.Lab)
	switch {
	case done.Sporadic:
		return ". The failure did not return when its fault was repeated. Run all faults again: mqlab run " + lab
	case r.Outcome == assert.Violated:
		return ". Reproduce: mqlab run " + lab
	case r.Outcome != assert.Held && len(r.Runs) == 1:
		return ". Details: mqlab show " + source.Shell(r.Runs[0].Dir)
	}
	return ""
}

func (t *Test) save(d draft, dir, name string) (report.Run, error) {
	file := source.File{Path: filepath.ToSlash(filepath.Join(dir, name+".yaml")), Text: d.Lab}
	if err := os.WriteFile(file.Path, []byte(file.Text), 0o666); err != nil {
		return report.Run{}, err
	}
	folder, err := t.record(d, &labs.Lab{Product: t.Lab.Product, Name: t.Lab.Name, First: t.Lab.First, File: file}, nil)
	if err != nil {
		return report.Run{}, err
	}
	run, err := evidence.LoadRun(folder.Dir(), true)
	if err != nil {
		return report.Run{}, err
	}
	found := assert.Found(run)
	err = found.Seal(folder)
	return report.Run{Lab: t.Lab.Product + "/" + name, Round: 1, Outcome: found.Outcome(), Seconds: d.Ended.Sub(d.Began).Seconds(),
		Dir: filepath.ToSlash(found.Dir), Client: t.Client, Broker: run.Record.Broker, Report: found}, err
}

var plainWord = regexp.MustCompile(`[a-z0-9]+`)

// Kebab turns a text into the name of a lab.
func Kebab(text string) string {
	return cmp.Or(strings.Join(plainWord.FindAllString(strings.ToLower(text), -1), "-"), "queue")
}
