package experiment

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/progress"
	"github.com/mqlab/mqlab/servicetest/run"
	"github.com/mqlab/mqlab/servicetest/timing"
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

func TestOnlyALossMakesALongerOutageNeedless(t *testing.T) {
	t.Parallel()
	for outcome, want := range map[evidence.Outcome]bool{evidence.Once: true, evidence.Duplicated: true, evidence.Lost: false} {
		outage := &entry{done: make(chan struct{}), trial: &trial{got: run.Recording{Sent: []run.Sent{{}}, Retried: true}}}
		outage.trial.Result.Outcome = outcome
		close(outage.done)
		if got := isNeeded(&entry{follows: outage, fault: plan.Fault{Injection: scenario.Injection{Halt: scenario.Strike{How: string(fault.ExtendedOutage.ID)}}}}); got != want {
			t.Errorf("after the outcome %s: got %t", outcome, got)
		}
	}
}

func TestFailFastAwaitsTheSimplerFaults(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancelCause(t.Context())
		simpler := &entry{done: make(chan struct{})}
		harder := &entry{previous: simpler}
		harder.known.Setup.Choice.FailFast = true
		r := runner{stop: stop, agenda: &Agenda{Setup: &harder.known.Setup}}
		var failed sync.WaitGroup
		failed.Go(func() { r.afterFailure(ctx, harder) })
		synctest.Wait()
		if why := r.begin(ctx, &entry{}); ctx.Err() != nil || why != history.LeftOutByFailFast {
			t.Errorf("the test has the error %v, and a later fault is not tried because of %q", ctx.Err(), why)
		}
		close(simpler.done)
		failed.Wait()
		if !errors.Is(context.Cause(ctx), errFailFast) {
			t.Error("the test goes on")
		}
	})
}

func TestTimeLeftEndsWithTheBudget(t *testing.T) {
	t.Parallel()
	now := time.Now()
	faults := make([]plan.Fault, 40)
	r := &runner{test: new(Test), tally: tally{began: now.Add(-time.Minute), expected: faults, ended: faults[:2]}}
	if left := r.progress(progress.Injecting, "").Left; left < 19*time.Minute {
		t.Errorf("38 faults of 30s each have %s left", left)
	}
	r.test.Budget = NewBudget(timing.System{}, 3*time.Minute, 0)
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
