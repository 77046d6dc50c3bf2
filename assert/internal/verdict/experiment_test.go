package verdict

import (
	"fmt"
	"testing"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// experiments returns a history in which a right program has had the same message in three worlds.
func experiments() *history.History {
	h := &history.History{Course: history.Course{Stage: history.Complete}}
	h.Setup.Probes, h.Profile.One = []history.Probe{{Kind: labs.ProbeState}}, moment.Line{{Verb: "write", Target: "ledger"}}
	h.Profile.Events = history.Events{"out": 1} // which the reference of this message does not have
	for i := range 3 {
		t := history.Trial{Fault: labs.Injection{Name: fmt.Sprint("fault ", i)}, Experiment: &history.Experiment{Shown: []history.Counts{{"1": 1}}}}
		if i > 0 {
			t.Kind, t.Where, t.Point = fault.Kill.ID, "before ack", i
		}
		h.Trials = append(h.Trials, t)
		h.Messages = append(h.Messages, history.Message{Number: "1", ID: "order-1", Trial: i, Deliveries: 1, Ending: history.Acked})
	}
	return h
}

func TestVerdictOfExperiments(t *testing.T) {
	t.Parallel()
	surplus := []history.Difference{{Place: "t.n", Text: "t.n is 2, not 1", Surplus: true}}
	for name, c := range map[string]struct {
		change   func(*history.Trial)
		verdict  Outcome
		complete bool
	}{
		"equal":       {func(*history.Trial) {}, Held, true},
		"lost":        {func(t *history.Trial) { t.Experiment.Shown[0]["1"] = 0 }, Violated, true},
		"bookkeeping": {func(t *history.Trial) { t.Experiment.Bookkeeping = surplus }, Held, true},
		"only once":   {func(t *history.Trial) { t.Totals, t.Experiment.Sporadic = surplus, true }, Held, false},
		"over budget": {func(t *history.Trial) { t.NotTried, t.Experiment = history.LeftOutByBudget, nil }, Inconclusive, false},
		"earlier work differs": {func(t *history.Trial) {
			t.Experiment.Earlier, t.Experiment.Shown[0]["0"] = []history.Message{{Number: "0", Differences: surplus}}, 1
		}, Violated, true},
	} {
		h := experiments()
		c.change(&h.Trials[1])
		findings := Findings(h)
		if Verdict(findings) != c.verdict || OmissionsOf(h, findings).None() != c.complete || findings[2].Outcome != evidence.Once {
			t.Errorf("%s: %+v", name, findings)
		}
	}
}

func TestARepeatedCallToAMockIsBlamedOnItsKey(t *testing.T) {
	t.Parallel()
	h := experiments()
	m, post := &h.Messages[1], history.Post{Server: "mock pay.example", Line: "POST /charges"}
	m.Deliveries, m.Work.Posts, h.Trials[1].Experiment.Shown[0]["1"] = 2, []history.Post{post, post}, 2
	m.Differences = []history.Difference{{Place: "pay.example", Surplus: true}}
	if f := Findings(h)[1]; f.Cause != postRepeated.word || !f.Fails() {
		t.Errorf("the finding is %+v", f)
	}
}

func TestAGoodMessageThatIsLostWithABadOneCounts(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		kind   *fault.Kind
		change func(*history.Message)
		counts bool
	}{
		"poison":    {fault.AlwaysFail, func(*history.Message) {}, true},
		"truncated": {fault.Truncate, func(*history.Message) {}, true},
		"set aside": {fault.AlwaysFail, func(m *history.Message) { m.Place.Name = "dead" }, false},
		"rejected":  {fault.AlwaysFail, func(m *history.Message) { m.Ending = history.Rejected }, false},
	} {
		h := experiments()
		h.Trials[1].Kind, h.Trials[1].Experiment.Shown[0]["1"] = c.kind.ID, 0
		h.Setup.Choice.Assume = history.Assumptions()
		c.change(&h.Messages[1])
		if f := Findings(h)[1]; f.Outcome != evidence.Lost || f.Fails() != c.counts {
			t.Errorf("%s: the finding is %+v", name, f)
		}
	}
}
