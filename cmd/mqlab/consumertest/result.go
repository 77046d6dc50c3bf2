package consumertest

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/cmd/mqlab/report"
	"github.com/mqlab/mqlab/gate/moment"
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
func (s *session) result() (*Result, error) {
	r := &Result{Dir: filepath.Join(s.Runs, s.Lab.Product, s.Lab.Name)}
	if err := os.MkdirAll(r.Dir, 0o777); err != nil {
		return nil, fmt.Errorf("save the test: %w", err)
	}
	taken := map[string]bool{}
	for _, t := range s.trials {
		name := Kebab(t.Name)
		for n := 2; taken[name]; n++ {
			name = fmt.Sprintf("%s-%d", Kebab(t.Name), n)
		}
		taken[name] = true
		run, err := s.save(t, r.Dir, name)
		if err != nil {
			return nil, fmt.Errorf("save the fault %q: %w", t.Name, err)
		}
		r.Runs = append(r.Runs, run)
	}
	r.Test = report.Test{Command: s.scenario.Test.Command, Destination: s.dest.Name(), Probe: s.scenario.Test.Probe, Baseline: s.habits.String(),
		Started: s.began.UTC(), Seconds: time.Since(s.began).Seconds(), Starts: len(s.instances), Outcome: assert.Held}
	for _, o := range []assert.Outcome{assert.Inconclusive, assert.Violated} {
		if slices.ContainsFunc(r.Runs, func(run report.Run) bool { return run.Outcome == o }) {
			r.Outcome = o
		}
	}
	verdict, headline, rest := s.summary(r)
	r.Summary, r.Headline = verdict+headline+rest, headline
	r.Waited, r.Notes, r.Path = s.waited.Seconds(), s.notes, s.path()
	r.Lab = s.labOf(&trial{Injection: labs.Injection{Name: "all faults"}, needs: s.struckFaults()}, "").File.Text
	return r, nil
}

func (s *session) struckFaults() []labs.Injection {
	return injections(slices.DeleteFunc(slices.Clone(s.trials), func(t *trial) bool { return !t.struck() }))
}

// path lists the crash points of a single message in the program's order.
func (s *session) path() (points []report.Point) {
	add := func(name string, is func(*trial) bool) {
		points = append(points, report.Point{Name: name, Run: max(0, slices.IndexFunc(s.trials, is))})
	}
	named := func(name string) { add(name, func(t *trial) bool { return t.Name == name }) }
	named("on delivery")
	steps := s.habits.one.steps()
	for i := range steps {
		add("before "+label(steps, i), func(t *trial) bool { return t.point == i+1 })
		if i == steps.index(moment.Ack) {
			named("after the ack")
		}
	}
	if s.habits.acks() && steps.index(moment.Ack) < 0 { // the ack comes with a later message
		named("after the ack")
	}
	return points
}

func (s *session) save(t *trial, dir, name string) (report.Run, error) {
	lab := s.labOf(t, filepath.Join(dir, name+".yaml"))
	if err := os.WriteFile(lab.File.Path, []byte(lab.File.Text), 0o666); err != nil {
		return report.Run{}, err
	}
	folder, err := s.record(t, lab, nil)
	if err != nil {
		return report.Run{}, err
	}
	run, err := evidence.LoadRun(folder.Dir(), true)
	if err != nil {
		return report.Run{}, err
	}
	found := assert.Found(run)
	err = found.Seal(folder)
	return report.Run{Lab: lab.Product + "/" + name, Round: 1, Outcome: found.Outcome(), Seconds: run.Record.Ended.Sub(t.began).Seconds(),
		Dir: filepath.ToSlash(found.Dir), Client: s.Client, Broker: run.Record.Broker, Report: found}, err
}

// labOf returns the lab that repeats a trial.
func (s *session) labOf(t *trial, path string) *labs.Lab {
	sc, test := *s.scenario, *s.scenario.Test
	sc.Summary, sc.Messages, sc.Test = strings.Join(test.Command, " ")+": "+t.Name, nil, &test
	switch {
	case t.needs != nil:
		test.Faults = t.needs
	case t.Halt != (labs.Strike{}):
		test.Faults = []labs.Injection{t.Injection}
	case t.fails(): // the faults have harmed the messages of the baseline run
		test.Faults = s.struckFaults()
	}
	return &labs.Lab{Product: s.Lab.Product, Name: s.Lab.Name, First: s.Lab.First, File: source.File{Path: filepath.ToSlash(path), Text: source.Encode(sc)}}
}

var plainWord = regexp.MustCompile(`[a-z0-9]+`)

// Kebab turns a text into the name of a lab.
func Kebab(text string) string {
	return cmp.Or(strings.Join(plainWord.FindAllString(strings.ToLower(text), -1), "-"), "queue")
}
