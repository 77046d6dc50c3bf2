package experiment

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/progress"
	"github.com/mqlab/mqlab/servicetest/run"
)

var errFailFast = errors.New(history.LeftOutByFailFast)

// runner carries out the experiments side by side. They begin in the order of the calls to enqueue, except that a chain may
// take a later one. A chain has a slot only while it runs, so no world stands idle while a fault waits for a reference.
type runner struct {
	test      *Test
	agenda    *Agenda
	stop      context.CancelCauseFunc
	slots     chan struct{} // has a token for each chain that may begin
	worlds    int           // see grow
	first     atomic.Pointer[entry]
	last      *entry
	running   sync.WaitGroup
	chains    chains
	restarted atomic.Bool // checkRestart has begun
	erased    []string    // see history.State

	mu        sync.Mutex
	enqueued  []*entry
	waiting   []*entry
	tally     tally
	confirmed []defect
	announced []defect
	stalled   []fault.Hazard
	suspects  []*entry
}

func newRunner(t *Test, a *Agenda, stop context.CancelCauseFunc) *runner {
	r := &runner{test: t, agenda: a, stop: stop, slots: make(chan struct{}, cap(t.pool.free)), worlds: t.pool.worlds, tally: tally{began: time.Now()}}
	r.chains.test, r.chains.credit = t, map[fault.Hazard]int{}
	for range r.worlds {
		r.slots <- struct{}{}
	}
	return r
}

// grow adds a world if all are in use. Only one goroutine may call it.
func (r *runner) grow() {
	if p := &r.test.pool; len(p.free) == 0 && r.worlds < cap(p.free) {
		r.worlds++
		p.give(nil)
		r.slots <- struct{}{}
	}
}

func (r *runner) with(f func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f()
}

// expect takes the faults that the progress counts beside those that have been enqueued.
func (r *runner) expect(faults []plan.Fault) { r.with(func() { r.tally.expect(faults) }) }

func (r *runner) enqueue(ctx context.Context, e *entry) {
	e.previous = r.last
	r.with(func() { r.enqueued = append(r.enqueued, e) })
	if r.first.CompareAndSwap(nil, e) {
		r.running.Go(r.awaitBaseline)
	}
	if e.follows == nil {
		r.last = e
		r.with(func() { r.tally.queued, r.waiting = append(r.tally.queued, e.fault), append(r.waiting, e) })
		r.running.Go(func() { r.work(ctx) })
		return
	}
	e.previous = e.follows // it passes the waiting faults, which cannot begin while it is a suspect
	r.running.Go(func() {
		if !isNeeded(e) {
			r.with(func() { r.tally.needless++ })
			e.finish(nil)
			return
		}
		r.with(func() { r.tally.needed, r.waiting = r.tally.needed+1, slices.Insert(r.waiting, 0, e) })
		r.work(ctx)
	})
}

// work waits for a slot, and begins a chain with the first fault that is still waiting.
func (r *runner) work(ctx context.Context) {
	<-r.slots
	release := sync.OnceFunc(func() { r.slots <- struct{}{} })
	defer release()
	r.awaitSuspects()
	e := r.take(ctx, func(*entry) bool { return true })
	if e == nil {
		return
	}
	if e.known.Erased != nil { // every experiment has a restart, so this one is likely to fail
		r.suspect(e)
	}
	c := &chain{runner: r}
	c.play(ctx, e)
	if cap(r.slots) > 1 { // a single world is needed for the references
		release()
	}
	c.end(ctx)
	for _, l := range c.links {
		<-l.entry.done
	}
}

// take begins the first waiting fault that fits, or returns nil.
func (r *runner) take(ctx context.Context, fits func(*entry) bool) *entry {
	for {
		e := r.remove(fits)
		if e == nil {
			return nil
		}
		why := r.begin(ctx, e)
		close(e.begun)
		if why == "" {
			e.pace = r.test.paces.choose(e.fault, &e.known.Setup)
			return e
		}
		e.finish(notTried(e.fault, why))
	}
}

// remove passes over no fault if the order decides when a finding comes, or which one.
func (r *runner) remove(fits func(*entry) bool) *entry {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i, e := range r.waiting {
		if fits(e) {
			r.waiting = slices.Delete(r.waiting, i, i+1)
			return e
		}
		if e.early || e.known.Setup.Choice.FailFast {
			break
		}
	}
	return nil
}

// mayExtend reports whether a chain may take a further fault. A few faults would not pay for the reference of chains.
func (r *runner) mayExtend() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	pays := r.chains.begun.Load() || r.tally.planned()-r.tally.begun() > 2*r.test.pool.worlds
	return pays && !slices.ContainsFunc(r.suspects, (*entry).isOpen)
}

// awaitFirst lets the first fault go ahead of other runs.
func (r *runner) awaitFirst() {
	if first := r.first.Load(); first != nil {
		<-first.begun
	}
}

// awaitBaseline ends the test if the baseline run has failed.
func (r *runner) awaitBaseline() {
	r.awaitFirst()
	if err := r.test.awaitBaseline(); err != nil {
		r.stop(err)
		return
	}
	r.with(func() { r.chains.allow(r.first.Load().known, r.tally.planned()) })
}

// isNeeded waits for the fault that another follows, and reports whether that other one can show more. A longer outage
// cannot if the program has given up or has lost its message already.
func isNeeded(e *entry) bool {
	<-e.follows.done
	switch t := e.follows.trial; {
	case t == nil:
		return false
	case t.got.Sent == nil:
		return true
	case e.fault.Halt.Kind() == fault.ExtendedOutage:
		return t.got.Retried && t.Result.Outcome != evidence.Lost
	default:
		return !plan.IsFailure(t.Result) && e.fault.IsNeededAfter(t.Trial.Sequel)
	}
}

// carryOut finishes a fault after its first run, and ends the test after an error. A fault that has met an obstacle gets it
// as its reason.
func (r *runner) carryOut(ctx context.Context, l link) *trial {
	e := l.entry
	t, err := r.confirm(ctx, l)
	if err == nil {
		r.end(ctx, e, t)
		if t.Result.Fails() {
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
	setup := &failed.known.Setup
	r.agenda.NoteFailure()
	if setup.Lines {
		r.test.findLines(ctx, failed.known)
	}
	if !setup.Choice.FailFast {
		r.running.Go(func() { r.announce(ctx, failed) })
		return
	}
	for e := failed.previous; e != nil; e = e.previous {
		<-e.done
	}
	r.stop(errFailFast)
}

// begin reports a fault, or returns why it is not tried. A stuck program would cost its whole patience each time.
func (r *runner) begin(ctx context.Context, e *entry) (notTried string) {
	f := e.fault
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.agenda.HasFailedFast() {
		return history.LeftOutByFailFast
	}
	if slices.Contains(r.stalled, f.Halt.Kind().Hazard) {
		return history.AlreadyStuck
	}
	if ctx.Err() != nil {
		return ""
	}
	r.tally.running = append(r.tally.running, f)
	p := r.progress(progress.Injecting, f.Name)
	p.Description = e.known.Profile.Describe(f.Injection)
	r.test.Progress(p)
	return ""
}

// progress returns a report with the counts and the estimate. It needs the lock.
func (r *runner) progress(phase progress.Phase, name string) progress.Progress {
	now, references := time.Now(), &r.test.references
	p := progress.Progress{Phase: phase, Name: name, Number: r.tally.begun(), Planned: r.tally.planned()}
	if len(r.tally.ended) >= r.test.pool.worlds { // each world has ended a fault
		p.Left = r.tally.left(now, int(references.begun.Load()), int(references.ended.Load()))
	}
	p.Left = r.test.Budget.Bound(p.Left)
	return p
}

func (r *runner) end(ctx context.Context, e *entry, t *trial) {
	r.with(func() { r.tally.end(e.fault) })
	if t.Trial.NotTried != "" {
		return
	}
	f := t.Result
	if f.Fails() && f.Outcome == evidence.Lost && !r.restarted.Swap(true) {
		r.checkRestart(ctx, e)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if t.Trial.Stall != nil && (f.Fails() || t.Trial.FaultKind().Hazard.Condition() != "") {
		r.stalled = append(r.stalled, t.Trial.FaultKind().Hazard)
	}
	draft, output := t.Trial, run.CloneOutput(t.Output) // the receiver hides the secrets in its copy
	draft.Comparison, draft.Timeline.Moments = nil, slices.Clone(draft.Timeline.Moments)
	r.test.Progress(progress.Progress{Phase: progress.Injected, Number: len(r.tally.ended), Finding: f, Trial: &draft, Output: output})
	if len(r.tally.running) > 0 {
		r.test.Progress(r.progress(progress.Waiting, r.tally.awaited(&e.known.Profile)))
	}
}

func (r *runner) checkRestart(ctx context.Context, e *entry) {
	r.erased = r.test.judge.ErasedByRestart(r.test.reference(ctx))
	if warned := e.known.Erased != nil; r.erased != nil && !warned {
		r.test.Progress(progress.Progress{Phase: progress.Warning, Name: history.ErasedByRestart(r.erased)})
	}
}
