package verdict

import (
	"fmt"
	"testing"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// experiments returns a history in which a right program has had the same message in three worlds.
func experiments() *history.History {
	h := &history.History{Course: history.Course{Stage: history.Complete}}
	h.Profile.One = moment.Line{{Verb: "write", Target: "ledger"}}
	h.Profile.Events = history.Events{"out": 1} // which the reference of this message does not have
	for i := range 3 {
		t := history.Trial{Fault: scenario.Injection{Name: fmt.Sprint("fault ", i)}, Comparison: new(history.Comparison)}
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
		verdict  assert.Outcome
		complete bool
	}{
		"equal":       {func(*history.Trial) {}, assert.Held, true},
		"lost":        {func(t *history.Trial) { t.Totals = []history.Difference{{Place: "t.n"}} }, assert.Violated, true},
		"bookkeeping": {func(t *history.Trial) { t.Comparison.Bookkeeping = surplus }, assert.Held, true},
		"only once":   {func(t *history.Trial) { t.Totals, t.Comparison.Sporadic = surplus, true }, assert.Held, false},
		"over budget": {func(t *history.Trial) { t.NotTried, t.Comparison = history.LeftOutByBudget, nil }, assert.Inconclusive, false},
		"earlier work differs": {func(t *history.Trial) {
			t.Comparison.Earlier = []history.Message{{Number: "0", Differences: surplus}}
		}, assert.Violated, true},
	} {
		h := experiments()
		c.change(&h.Trials[1])
		findings := Findings(h)
		if Of(findings) != c.verdict || OmissionsOf(h, findings).None() != c.complete || findings[2].Outcome != evidence.Once {
			t.Errorf("%s: %+v", name, findings)
		}
	}
}

func TestARepeatedCallToAMockIsBlamedOnItsKey(t *testing.T) {
	t.Parallel()
	h := experiments()
	m, post := &h.Messages[1], history.Post{Server: "mock pay.example", Line: "POST /charges"}
	m.Deliveries, m.Work.Posts = 2, []history.Post{post, post}
	m.Differences = []history.Difference{{Place: "pay.example", Surplus: true, Times: 2}}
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
		h.Trials[1].Kind, h.Messages[1].Undone = c.kind.ID, true
		h.Setup.Choice.Assume = history.Assumptions()
		c.change(&h.Messages[1])
		if f := Findings(h)[1]; f.Outcome != evidence.Lost || f.Fails() != c.counts {
			t.Errorf("%s: the finding is %+v", name, f)
		}
	}
}

func TestOnlyARejectMayRelyOnTheDeliveryLimit(t *testing.T) {
	t.Parallel()
	for nacked, want := range map[bool]string{true: nackCircles.word, false: ""} {
		h := experiments()
		h.Profile.Subscription.Attempts = 6
		m := &h.Messages[1]
		m.Malformed, m.Nacked, m.Deliveries, m.Ending = true, nacked, 6, history.Dropped
		if f := Findings(h)[1]; f.Cause != want {
			t.Errorf("with a nack %t, the finding is %+v", nacked, f)
		}
	}
}
