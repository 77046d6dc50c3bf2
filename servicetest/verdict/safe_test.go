package verdict

import (
	"slices"
	"testing"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/servicetest/history"
)

func TestSafeNeedsACompleteAccount(t *testing.T) {
	untried := func(hazard, why string) evidence.Finding {
		return evidence.Finding{Hazard: hazard, Outcome: evidence.NotTried, Reason: why}
	}
	for name, c := range map[string]struct {
		state    history.State
		finding  evidence.Finding
		complete bool
	}{
		"a condition":         {finding: evidence.Finding{Hazard: "order", Outcome: evidence.Lost, Warning: true}, complete: true},
		"an undecided one":    {finding: evidence.Finding{Hazard: "order", Outcome: evidence.Inconclusive, Warning: true}},
		"an untried one":      {finding: untried("hang", "still open")},
		"one that would hang": {finding: untried("hang", history.AlreadyStuck), complete: true},
		"an untried error":    {finding: untried("errors", "mqlab cannot relay")},
		"an impossible crash": {finding: untried("crash", history.OwnOffsets), complete: true},
		"further crashes":     {finding: untried("", "--all tries every point")},
		"a gap":               {state: history.State{Gaps: []history.Gap{{Place: "carts"}}}},
		"a probed gap":        {state: history.State{Gaps: []history.Gap{{Place: "carts", Probed: true}}}, complete: true},
	} {
		h := &history.History{State: c.state}
		if o := OmissionsOf(h, []evidence.Finding{c.finding}); o.None() != c.complete {
			t.Errorf("%s: the omissions are %+v", name, o)
		}
	}
}

func TestEachOmissionHasItsOwnWaiver(t *testing.T) {
	h := &history.History{
		Table: history.Table{{Step: "COMMIT", Crash: history.Cell{State: history.Empty}}},
		State: history.State{Gaps: []history.Gap{
			{Place: "carts"}, {Place: "refunds", Differs: true}, {Place: "search:9200", Probed: true, Reached: true},
		}},
	}
	findings := []evidence.Finding{
		{Fault: "sent twice", Hazard: "resend", Outcome: evidence.Inconclusive, Warning: true},
		{Fault: "deadlocks", Hazard: "errors", Outcome: evidence.NotTried},
		{Fault: "two at once", Hazard: "crash", Outcome: evidence.NotTried, Reason: history.NeedsMessages},
		{Fault: "on delivery", Hazard: "crash", Outcome: evidence.NotTried, Reason: history.LeftOutByBudget},
	}
	all := []string{
		"missed: COMMIT", "not compared: carts", "different: refunds", "undecided: sent twice", "not tried: deadlocks", "more messages",
	}
	for i := range len(all) + 1 {
		h.Setup.Choice.Waive = all[:i]
		if o := OmissionsOf(h, findings); !slices.Equal(o.Unaccepted, all[i:]) || o.None() {
			t.Errorf("with %q, the omissions are %+v", all[:i], o)
		}
	}
}

func TestASubscriptionWithoutAMessageRulesOutSafe(t *testing.T) {
	t.Parallel()
	h := &history.History{Course: history.Course{Subscriptions: history.Subscriptions{"orders": true, "refunds": false, "orders.dead": false}}}
	h.Setup.Choice.Exclude = []string{"*.dead"}
	if o := OmissionsOf(h, nil); o.None() || !slices.Equal(o.Unaccepted, []string{"no message: refunds"}) {
		t.Errorf("the omissions are %+v", o)
	}
	h.Setup.Choice.Exclude = []string{"*.dead", "refunds"}
	if o := OmissionsOf(h, nil); !o.None() {
		t.Errorf("with both excluded, the omissions are %+v", o)
	}
}
