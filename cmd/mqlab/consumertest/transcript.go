package consumertest

import (
	"cmp"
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

// transcript is a finished test that has not been saved. A transcript names no file, so it can
// travel from a container to the host.
type transcript struct {
	Test     report.Test
	Trials   []draft // the baseline run comes first
	Failure  int     // the trial to reproduce
	Sporadic bool    // that trial's failure did not return when its fault was repeated
}

// draft is the content of a trial's run folder.
type draft struct {
	Finding      evidence.Finding
	Lab          string // repeats the trial
	Began, Ended time.Time
	Log          []entry
	Output       map[string]*tail
}

func (s *session) transcript() *transcript {
	test := s.scenario.Test
	r := &transcript{Failure: firstFailure(s.trials[1:]) + 1, Test: report.Test{Command: test.Subject(), Destination: s.dest.Name(), Probe: test.Probe,
		Baseline: s.habits.String(), Started: s.began.UTC(), Seconds: time.Since(s.began).Seconds(), Starts: len(s.instances),
		Outcome: s.outcome(), Partial: s.partial(), Waited: s.waited.Seconds(), Notes: s.notes, Path: s.path(), Lab: s.labWith("all faults", s.struckFaults())}}
	verdict, headline, rest := s.summary()
	r.Test.Summary, r.Test.Headline, r.Sporadic = verdict+headline+rest, headline, s.trials[r.Failure].sporadic
	for _, t := range s.trials {
		r.Trials = append(r.Trials, draft{t.finding, s.labWith(t.Name, s.repeating(t)), t.began, cmp.Or(t.ended, t.began), append(t.log, rows(t)...), t.output})
	}
	return r
}

func (s *session) outcome() assert.Outcome {
	for _, o := range []assert.Outcome{assert.Violated, assert.Inconclusive} {
		if slices.ContainsFunc(s.trials, func(t *trial) bool { return assert.OutcomeOf(&t.finding) == o }) {
			return o
		}
	}
	return assert.Held
}

// repeating returns the faults that repeat a trial.
func (s *session) repeating(t *trial) []labs.Injection {
	switch {
	case t.needs != nil:
		return t.needs
	case t.Halt != (labs.Strike{}):
		return []labs.Injection{t.Injection}
	case t.fails(): // the faults have harmed the messages of the baseline run
		return s.struckFaults()
	}
	return nil
}

// labWith returns the text of the test's lab with other faults.
func (s *session) labWith(name string, faults []labs.Injection) string {
	sc, test := *s.scenario, *s.scenario.Test
	sc.Summary, sc.Messages, sc.Test, test.Faults = strings.Join(test.Subject(), " ")+": "+name, nil, &test, faults
	return source.Encode(sc)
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
