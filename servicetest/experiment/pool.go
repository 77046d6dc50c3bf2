package experiment

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/mqlab/mqlab/servicetest/judge"

	"github.com/mqlab/mqlab/sandbox"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/run"
	"github.com/mqlab/mqlab/servicetest/run/instance"
)

// pool lends out the worlds. All of them start each run from the same snapshot.
type pool struct {
	first    Sandbox
	snapshot Snapshot
	forks    *forks       // may be nil
	worlds   int          // the initial number of worlds
	free     chan Sandbox // nil stands for a world that is yet to be opened
	urgent   chan Sandbox // takes a world past the runs that can wait; see task

	awaited, served atomic.Int32 // count the runs that cannot wait: those without a world, and those with one

	mu     sync.Mutex
	opened []Sandbox
	effort history.History // has the starts, the time and the waits of all runs
}

// save takes the snapshot in the first world.
func (p *pool) save(ctx context.Context) error {
	saved, err := p.first.Save(ctx)
	if err != nil {
		return err
	}
	earlier := p.snapshot
	p.snapshot = saved
	if earlier != nil {
		return earlier.Close()
	}
	return nil
}

// update adds the databases to the snapshot that the program has first used for a message.
func (p *pool) update(ctx context.Context) error {
	if _, err := p.first.Changes(ctx); !errors.Is(err, sandbox.ErrOutdated) {
		return err
	}
	if err := p.first.Restore(ctx, p.snapshot, 0); err != nil {
		return err
	}
	return p.save(ctx)
}

// resize sets the number of worlds, and how many there may be in the end. No run may be going on.
func (p *pool) resize(worlds, most int) {
	p.first.MovePorts(most > 1)
	p.worlds, p.free, p.urgent = worlds, make(chan Sandbox, most), make(chan Sandbox)
	p.free <- p.first
	for range worlds - 1 {
		p.free <- nil
	}
}

// task is a run that needs a world.
type task struct {
	perform  func(context.Context, run.World) (run.Recording, error)
	later    time.Duration // than the snapshot
	unforked bool          // no start may be a fork
	canWait  bool          // no finding waits for the run, so references and repetitions go first
}

// playing returns the task of a script.
func playing(k run.Knowledge, s run.Script) task {
	play := func(ctx context.Context, w run.World) (run.Recording, error) { return run.Run(ctx, w, k, s) }
	return task{perform: play, later: s.Delay(k), unforked: s.Varied}
}

// perform gives a run a second chance if its first start fails. A test has hundreds of starts, and on a busy machine
// one of them may exceed a timeout of the program.
func (p *pool) perform(ctx context.Context, t task) (run.Recording, error) {
	r, err := p.performOnce(ctx, t)
	if r.Unstarted && ctx.Err() == nil {
		p.first.Say("faults", "the program has failed to start, so that run begins again")
		t.unforked = true
		r, err = p.performOnce(ctx, t)
	}
	if r.History != nil && err != nil {
		err = &runError{err, r.Clues}
	}
	return r, err
}

// runError lets the report quote the run that has failed.
type runError struct {
	error
	clues instance.Clues
}

func (e *runError) Unwrap() error { return e.error }

// performOnce waits for a free world, and carries out a task from the snapshot.
func (p *pool) performOnce(ctx context.Context, t task) (run.Recording, error) {
	w, err := p.take(ctx, t.canWait)
	if err != nil {
		return run.Recording{}, err
	}
	if !t.canWait {
		p.served.Add(1)
		defer p.served.Add(-1)
	}
	lead := p.forks.lead(ctx) // also for real starts, so that a varied reference has another time than the forks
	if t.unforked || !p.forks.apply(ctx) {
		ctx = withRealStarts(ctx)
	}
	if w, err = p.restore(ctx, w, lead+t.later); err != nil {
		p.give(nil)
		return run.Recording{}, err
	}
	r, err := t.perform(ctx, w)
	if errors.Is(err, sandbox.ErrOutdated) { // each restore would bring that database back
		w = nil
	}
	p.give(w)
	p.count(r)
	return r, err
}

func (p *pool) take(ctx context.Context, canWait bool) (w Sandbox, _ error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	var urgent chan Sandbox
	if !canWait {
		urgent = p.urgent
		p.awaited.Add(1)
		defer p.awaited.Add(-1)
	}
	select {
	case w = <-p.free:
	case w = <-urgent:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	return w, nil
}

// isNeeded reports whether a chain should give its world to a run that cannot wait. Such runs also pass their worlds on to
// each other.
func (p *pool) isNeeded() bool { return p.awaited.Load() > p.served.Load() }

func (p *pool) give(w Sandbox) {
	select {
	case p.urgent <- w:
	default:
		p.free <- w
	}
}

// restore is not cut short by ctx, because a world outlives the experiment that has opened it.
func (p *pool) restore(ctx context.Context, w Sandbox, later time.Duration) (Sandbox, error) {
	ctx = context.WithoutCancel(ctx)
	if w != nil {
		return w, w.Restore(ctx, p.snapshot, later)
	}
	w, err := p.first.Clone(ctx, p.snapshot, later)
	if err != nil {
		return nil, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.opened = append(p.opened, w)
	return w, nil
}

func (p *pool) count(r run.Recording) {
	if r.History == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	sum, c := &p.effort.Course, r.History.Course
	sum.Starts += c.Starts
	sum.Spent.Starts += c.Spent.Starts
	sum.Spent.Work += c.Spent.Work
	sum.Spent.Waits += c.Spent.Waits
	sum.Spent.Looks += c.Spent.Looks
	sum.Foreign = slices.Compact(slices.Sorted(slices.Values(slices.Concat(sum.Foreign, c.Foreign))))
	if sum.Subscriptions == nil {
		sum.Subscriptions = history.Subscriptions{}
	}
	for name, fed := range c.Subscriptions { // a retry queue gets its messages only after a fault
		sum.Subscriptions[name] = sum.Subscriptions[name] || fed
	}
	for _, w := range r.History.Waits {
		i := slices.IndexFunc(p.effort.Waits, func(o history.Wait) bool { return o.For == w.For })
		if i < 0 {
			p.effort.Waits = append(p.effort.Waits, w)
			continue
		}
		known := &p.effort.Waits[i]
		known.Took, known.Skips, known.Skipped = known.Took+w.Took, known.Skips+w.Skips, known.Skipped+w.Skipped
		known.Idle, known.WhyIdle = known.Idle+w.Idle, cmp.Or(known.WhyIdle, w.WhyIdle)
	}
}

// complete adds the sums of all runs to a history, and the places that any world has refused.
func (p *pool) complete(h *history.History) {
	sum := p.effort.Course
	h.Course.Starts, h.Course.Spent, h.Course.Foreign, h.Course.Subscriptions = sum.Starts, sum.Spent, sum.Foreign, sum.Subscriptions
	h.Waits = slices.SortedFunc(slices.Values(p.effort.Waits), func(a, b history.Wait) int { return cmp.Compare(b.Took, a.Took) })
	for _, box := range append(slices.Clip(p.opened), p.first) {
		h.State.Gaps = judge.WithGaps(h.State.Gaps, box.Refusals())
	}
}

// close closes all worlds but the first.
func (p *pool) close() error {
	failures := make([]error, len(p.opened))
	var closing sync.WaitGroup
	for i, box := range p.opened {
		closing.Go(func() { failures[i] = box.Close() })
	}
	closing.Wait()
	p.forks.close()
	if p.snapshot != nil {
		failures = append(failures, p.snapshot.Close())
	}
	return errors.Join(failures...)
}
