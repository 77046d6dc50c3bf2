package experiment

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/compare"
	"github.com/mqlab/mqlab/labs/internal/run"
	"github.com/mqlab/mqlab/labs/internal/run/progress"
)

func TestWorldsFitTheMachine(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		machine
		startup time.Duration
		want    int
	}{
		{machine{2, 24 << 30}, time.Second / 2, 4},
		{machine{2, 24 << 30}, 8 * time.Second, 2},
		{machine{8, 3 << 30}, time.Second / 2, 3},
		{machine{8, 1 << 20}, time.Second / 2, 1},
	} {
		if got := c.carries(c.startup); got != c.want {
			t.Errorf("%+v carries %d", c, got)
		}
	}
}

func TestOnlyAFailedRequestMayLeaveNothing(t *testing.T) {
	t.Parallel()
	got := &run.Result{
		History: &history.History{Messages: []history.Message{
			{Number: "1"}, {Number: "2", Optional: true}, {Number: "3", Place: history.Place{Name: "dead"}}, {Number: "4", Ending: history.Rejected},
		}},
		Sent: []run.Sent{{}, {Void: true}, {}, {}},
	}
	if text := fmt.Sprint(expectations(got)); text != "[{[2] [3]} {[] [3]}]" {
		t.Errorf("the expectations are %s", text)
	}
}

func TestOnlyALossMakesALongerOutageNeedless(t *testing.T) {
	t.Parallel()
	for outcome, want := range map[evidence.Outcome]bool{evidence.Once: true, evidence.Duplicated: true, evidence.Lost: false} {
		judge := func(*history.History) []evidence.Finding { return []evidence.Finding{{}, {Outcome: outcome}} }
		r := runner{test: &Test{Judge: judge, base: new(history.History), trials: []*trial{{}}}}
		outage := &entry{done: make(chan struct{}), trial: &trial{run: &run.Result{Sent: []run.Sent{{}}, Retried: true}}}
		close(outage.done)
		if got := r.mayOutlast(outage); got != want {
			t.Errorf("after the outcome %s: got %t", outcome, got)
		}
	}
}

func TestFailFastAwaitsTheSimplerFaults(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancelCause(t.Context())
		r, simpler := runner{stop: stop, test: &Test{base: new(history.History)}}, &entry{done: make(chan struct{})}
		r.test.base.Setup.Choice.FailFast = true
		var failed sync.WaitGroup
		failed.Go(func() { r.afterFailure(ctx, &entry{previous: simpler}) })
		synctest.Wait()
		if why := r.begin(ctx, plan.Fault{}); ctx.Err() != nil || why != history.LeftOutByFailFast {
			t.Errorf("the test has the error %v, and a later fault is not tried because of %q", ctx.Err(), why)
		}
		close(simpler.done)
		failed.Wait()
		if !errors.Is(context.Cause(ctx), errFailFast) {
			t.Error("the test goes on")
		}
	})
}

func TestARowWithoutANumberJoinsTheOnlyHarmedMessage(t *testing.T) {
	t.Parallel()
	sent := []run.Sent{{Step: run.Step{Number: "1"}, Struck: true}, {Step: run.Step{Number: "2"}}}
	for _, c := range []struct {
		numbers []string
		want    string
	}{
		{[]string{""}, "1"},
		{[]string{"", "2"}, "2"},
		{[]string{"", "2", "1"}, "1"},
	} {
		var differences []compare.Difference
		for _, number := range c.numbers {
			differences = append(differences, compare.Difference{Number: number, Weight: compare.Harmful, Difference: history.Difference{Whole: true}})
		}
		if own := new(trial).share(differences, sent)[c.want]; len(own) != min(2, len(c.numbers)) {
			t.Errorf("with the numbers %q, message %s has %v", c.numbers, c.want, own)
		}
	}
}

func TestAnExtraRowWithoutANumberJoinsTheMessageThatWasDoneAgain(t *testing.T) {
	t.Parallel()
	sent := []run.Sent{{Step: run.Step{Number: "1"}, Redone: true}, {Step: run.Step{Number: "2"}, Struck: true}}
	for surplus, want := range map[bool]string{true: "1", false: "2"} {
		if got := suspectOf([]compare.Difference{{Difference: history.Difference{Whole: true, Surplus: surplus}}}, sent); got != want {
			t.Errorf("with the surplus %t, the suspect is message %s", surplus, got)
		}
	}
}

func TestTimeLeftEndsWithTheBudget(t *testing.T) {
	t.Parallel()
	now := time.Now()
	faults := make([]plan.Fault, 40)
	r := &runner{test: new(Test), tally: tally{began: now.Add(-time.Minute), expected: faults, ended: faults[:2]}}
	if left := r.progress(progress.Injecting, "").Left; left < 19*time.Minute {
		t.Errorf("38 faults of 30s each have %s left", left)
	}
	r.test.Deadline = now.Add(3 * time.Minute)
	if left := r.progress(progress.Injecting, "").Left; left > 3*time.Minute || left < 2*time.Minute {
		t.Errorf("%s are left of a budget that ends in 3m", left)
	}
}

func TestAGroupNeedsOneFilter(t *testing.T) {
	if err := errors.Join(requireOneFilter(nil), requireOneFilter([]string{"created"})); err != nil {
		t.Error(err)
	}
	o, blocked := errors.AsType[history.Obstacle](requireOneFilter([]string{"created", "cancelled"}))
	if !blocked || !strings.Contains(o.Error(), "created; cancelled") {
		t.Errorf("two filters give %v", o)
	}
}

func TestALogWithTheOnlyWorkIsNamed(t *testing.T) {
	t.Parallel()
	h := &history.History{Messages: []history.Message{{}}}
	h.Profile.One = moment.Line{
		{Verb: "write", Target: "debug.log", Log: true},
		{Verb: "write", Target: "orders.log", Log: true, About: []string{"1"}},
	}
	if err := requireWork(h); err == nil || !strings.Contains(err.Error(), "changes only orders.log") {
		t.Errorf("got %v", err)
	}
}
