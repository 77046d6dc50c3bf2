package experiment

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/explore/internal/isolated"
	"github.com/mqlab/mqlab/labs/explore/internal/progress"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/sandbox"
)

// repetitions gives a race several chances to return.
const repetitions = 3

var errFailFast = errors.New(history.LeftOutByFailFast)

// runner carries out the experiments side by side. They begin in the order of the calls to enqueue.
type runner struct {
	test    *Test
	stop    context.CancelCauseFunc
	slots   chan struct{}
	last    *entry
	running sync.WaitGroup
	restart sync.Once
	erased  []string // see history.State

	mu                             sync.Mutex
	began                          time.Time
	expected, queued, begun, ended int
	stalled                        []fault.Hazard
	failedFast                     bool
}

func newRunner(t *Test, stop context.CancelCauseFunc) *runner {
	return &runner{test: t, stop: stop, slots: make(chan struct{}, cap(t.pool.free)), began: time.Now()}
}

func (r *runner) with(f func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f()
}

// expect sets the number of faults for the progress, unless more have been enqueued.
func (r *runner) expect(faults int) { r.with(func() { r.expected = faults }) }

func (r *runner) enqueue(ctx context.Context, e *entry) {
	e.previous = r.last
	if e.shorter == nil {
		r.last = e
		r.with(func() { r.queued++ })
	}
	r.running.Go(func() {
		defer close(e.done)
		if e.shorter != nil && !r.mayOutlast(e.shorter) {
			return
		}
		if e.previous != nil {
			<-e.previous.begun
		}
		r.slots <- struct{}{}
		defer func() { <-r.slots }()
		e.trial = r.carryOut(ctx, e)
	})
}

// mayOutlast waits for an outage, and reports whether a longer one can show more. It cannot if the program has given up
// or has lost its message already.
func (r *runner) mayOutlast(outage *entry) bool {
	run := outage.result()
	if run.Sent == nil {
		return true
	}
	return run.Retried && r.judge(outage.trial).Outcome != evidence.Lost
}

// carryOut runs a fault, and ends the test after an error. A fault that has met an obstacle gets it as its reason.
func (r *runner) carryOut(ctx context.Context, e *entry) *trial {
	why := r.begin(ctx, e.fault)
	close(e.begun)
	if why != "" {
		return notTried(e.fault, why)
	}
	t, err := r.confirm(ctx, e)
	if err == nil {
		r.end(ctx, t)
		if t.NotTried == "" && r.failed(t) {
			r.afterFailure(ctx, e)
		}
		return t
	}
	r.stop(err)
	cause := context.Cause(ctx)
	if history.LeftOut(cause.Error()) {
		return notTried(e.fault, cause.Error())
	}
	if o, blocked := errors.AsType[history.Obstacle](err); blocked && errors.Is(cause, err) {
		return notTried(e.fault, o.Error())
	}
	return notTried(e.fault, history.EndedEarly)
}

// afterFailure finds the source lines at once, because the budget or the user may end the test. With --fail-fast, it
// then awaits the faults before the failed one. They are simpler, and the finding must not depend on which experiment
// is the quickest.
func (r *runner) afterFailure(ctx context.Context, failed *entry) {
	setup := &r.test.base.Setup
	r.with(func() { r.failedFast = setup.Choice.FailFast })
	if setup.Lines {
		r.test.findLines(ctx, failed.known)
	}
	if !setup.Choice.FailFast {
		return
	}
	for e := failed.previous; e != nil; e = e.previous {
		<-e.done
	}
	r.stop(errFailFast)
}

// begin reports a fault, or returns why it is not tried. A stuck program would cost its whole patience each time.
func (r *runner) begin(ctx context.Context, f plan.Fault) (notTried string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.failedFast {
		return history.LeftOutByFailFast
	}
	if slices.Contains(r.stalled, f.Halt.Kind().Hazard) {
		return history.AlreadyStuck
	}
	if ctx.Err() != nil {
		return ""
	}
	r.begun++
	p := progress.Progress{Phase: progress.Injecting, Name: f.Name, Number: r.begun, Planned: max(r.expected, r.queued, r.begun)}
	p.Left = r.left(time.Now(), p.Planned)
	r.test.Progress(p)
	return ""
}

// left estimates the rest of the test. It is 0 until each world has ended a fault. It needs the lock.
func (r *runner) left(now time.Time, planned int) time.Duration {
	if r.ended < cap(r.slots) {
		return 0
	}
	left := timing.Left(now.Sub(r.began), r.ended, planned)
	if r.test.Deadline.IsZero() {
		return left
	}
	return min(left, r.test.Deadline.Sub(now))
}

func (r *runner) end(ctx context.Context, t *trial) {
	if t.NotTried != "" {
		return
	}
	f := r.judge(t)
	if f.Fails() && f.Outcome == evidence.Lost {
		r.restart.Do(func() { r.checkRestart(ctx) })
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.ended++
	if t.Stall != nil && (f.Fails() || t.FaultKind().Hazard.Condition() != "") {
		r.stalled = append(r.stalled, t.FaultKind().Hazard)
	}
	draft, output := t.Trial, map[string]*launch.Tail{} // the receiver hides the secrets in place
	draft.Experiment, draft.Timeline.Moments = nil, slices.Clone(draft.Timeline.Moments)
	for step, tail := range t.output {
		output[step] = new(slices.Clone(*tail))
	}
	r.test.Progress(progress.Progress{Phase: progress.Injected, Number: r.ended, Finding: f, Final: true, Trial: &draft, Output: output})
	if len(r.slots) > 1 {
		r.test.Progress(progress.Progress{Phase: progress.Waiting, Name: "the other experiments"})
	}
}

func (r *runner) checkRestart(ctx context.Context) {
	r.erased = r.test.references.erasedByRestart(ctx)
	if r.erased != nil {
		r.test.Progress(progress.Progress{Phase: progress.Warning, Name: history.ErasedByRestart(r.erased)})
	}
}

func (r *runner) judge(t *trial) evidence.Finding {
	return r.test.Judge(historyOf(r.test.base, r.test.trials[0], t))[1]
}

func (r *runner) failed(t *trial) bool {
	f := r.judge(t)
	return f.Fails()
}

// confirm repeats a fault whose failure counts. A program that has used up its whole patience has had its chance.
func (r *runner) confirm(ctx context.Context, e *entry) (*trial, error) {
	first, err := r.try(ctx, e)
	if err != nil {
		return nil, err
	}
	found, c := r.judge(first), first.run.History.Course
	if waitedOut := first.Stall != nil && c.Ended.Sub(c.Started) > e.known.Engine.Waiter.Patience; !found.Fails() || waitedOut {
		return first, nil
	}
	var again *trial
	for range repetitions {
		again, err = r.try(ctx, e)
		if errors.Is(context.Cause(ctx), errBudget) { // the failure must not pass for a fault that was left out
			return first, nil
		}
		if err != nil {
			return nil, err
		}
		if f := r.judge(again); f.Fails() {
			return first, nil
		}
	}
	first.Experiment.Sporadic = true
	return first, nil
}

// try runs an experiment once.
func (r *runner) try(ctx context.Context, e *entry) (*trial, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	got, err := r.test.pool.perform(ctx, e.known, isolated.Inject(e.fault))
	var c comparison
	if err == nil && got.Outcome != nil {
		c, err = r.test.references.compare(ctx, got)
	}
	var t *trial
	switch {
	case errors.As(err, new(isolated.UnsteadyError)), errors.Is(err, sandbox.ErrOutdated):
		t = notTried(e.fault, "there is no reference: "+err.Error())
		t.run = got
	case err != nil:
		return nil, err
	default:
		t = trialOf(got, c)
	}
	got.Engine, got.Outcome = nil, nil // they hold the content of the stores
	return t, nil
}
