package testreport

import (
	"strings"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/report/secret"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/history"
)

// Hide removes the secrets from a judged test and from the program's output. Call Hide before
// anything is printed or saved. The lab then refers to the variables of environment.
func (t *Test) Hide(filter *secret.Filter, environment []string, output Output) {
	known := map[string]string{} // a history repeats its texts, and the filter is slow
	hide := func(text string) string {
		if _, ok := known[text]; !ok {
			known[text] = filter.Hide(text)
		}
		return known[text]
	}
	h := *t.History
	secret.Rewrite(&h, hide)
	secret.Rewrite(&t.Findings, hide)
	h.Setup.Broker = t.History.Setup.Broker
	for i, m := range t.History.Profile.One { // the judge compares the verbs, which are mqlab's own words
		h.Profile.One[i].Verb = m.Verb
	}
	for i, m := range t.History.Profile.First {
		h.Profile.First[i].Verb = m.Verb
	}
	for i, trial := range t.History.Trials { // so does a story
		for j, m := range trial.Timeline.Work {
			h.Trials[i].Timeline.Work[j].Verb = m.Verb
		}
		for j, m := range trial.Timeline.Recovery {
			h.Trials[i].Timeline.Recovery[j].Verb = m.Verb
		}
	}
	for _, steps := range output {
		for _, tail := range steps {
			*tail = launch.Tail(filter.Masked(string(*tail)))
		}
	}

	before := t.labWith("", t.Lab.Scenario.Test.Faults)
	t.History, t.Lab = &h, filter.Refer(t.Lab, environment)
	secret.Rewrite(&t.Lab.Scenario.Test.Faults, hide)
	sc := t.Lab.Scenario
	sc.Summary, sc.Messages = "", nil
	h.Setup.Lab = history.LabText(source.Encode(sc))
	if t.labWith("", sc.Test.Faults) != before { // a run folder has a copy of the lab's file
		sc.Summary = strings.Join(sc.Test.Subject(), " ")
		t.Lab.File.Text = source.Encode(sc)
	}
}
