package experiment

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/judge"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/run"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/run/inject"
	"github.com/mqlab/mqlab/servicetest/run/wait"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// queue takes the faults from the agenda, and hands them to the runner without waiting for them; see Way.
type queue struct {
	test     *Test
	agenda   *Agenda
	runner   *runner
	entries  []*entry
	course   history.Course // what the agenda has left out
	searched run.Searched
	rewrites []moment.Line
	finished bool // the baseline run has passed, and all faults have had their turn
}

// entry is a fault in the queue.
type entry struct {
	fault    plan.Fault
	known    run.Knowledge
	early    bool      // comes before its turn, so no other fault may pass it
	previous *entry    // begins before this one
	follows  *entry    // shows whether this fault is needed
	pace     wait.Pace // is chosen when the fault begins

	begun, ran, done chan struct{}
	left             sync.Once
	first            run.Recording // of its first run; zero if there is none
	trial            *trial        // nil if the fault has turned out not to apply
}

func (e *entry) hazard() fault.Hazard { return e.fault.Halt.Kind().Hazard }

// leave takes the first run of the fault. Only its first call counts.
func (e *entry) leave(first run.Recording) {
	e.left.Do(func() {
		e.first = first.WithoutLooks()
		close(e.ran)
	})
}

func (e *entry) isOpen() bool {
	select {
	case <-e.done:
		return false
	default:
		return true
	}
}

func (e *entry) finish(t *trial) {
	e.leave(run.Recording{})
	e.trial = t
	close(e.done)
}

// trial is a finished fault.
type trial struct {
	judge.Finding
	got          run.Recording // zero if the fault was not tried
	finishedLate bool          // a timer has done some work of a message
	rechecks     []run.Script  // see judge.Judge.Rechecks
}

func notTried(f plan.Fault, why string) *trial { return &trial{Finding: judge.NotTried(f, why)} }

func newQueue(t *Test) *queue {
	q := &queue{test: t}
	q.agenda = &Agenda{
		Way: q, Scenario: t.Scenario, Setup: &t.known.Setup, Profile: &t.known.Profile, Course: &q.course, Failed: t.Failed,
	}
	return q
}

// run begins with the faults at once. Their comparisons wait for the references, which run beside them.
func (q *queue) run(ctx context.Context) error {
	ctx, stop := context.WithCancelCause(ctx)
	var growing sync.WaitGroup
	defer growing.Wait()
	defer stop(nil)
	q.runner = newRunner(q.test, q.agenda, stop)
	// A shorter time may fall between two starts. A world stays for good, and even an idle program may keep polling.
	period := max(2*timing.Reaction, q.test.known.Profile.Startup)
	growing.Go(func() { whileIdle(ctx, period, q.runner.grow) })
	if err := cmp.Or(q.agenda.Run(ctx), q.agenda.Malformed(ctx)); err != nil {
		stop(err)
	}
	q.runner.expect(nil)
	q.runner.running.Wait()
	if err := q.test.awaitBaseline(); err != nil {
		return err
	}
	q.finished = true
	if err := context.Cause(ctx); !errors.Is(err, ErrBudget) && !errors.Is(err, errFailFast) {
		return err
	}
	return nil
}

// trials returns the faults of the history.
func (q *queue) trials() (all []*trial) {
	for _, e := range q.entries {
		if q.finished && e.trial != nil {
			all = append(all, e.trial)
		}
	}
	return all
}

// complete adds the course of the faults to a history.
func (q *queue) complete(h *history.History) {
	if !q.finished {
		return
	}
	h.Profile, h.State.Erased = q.test.known.Profile, q.runner.erased
	h.Course.Stage, h.Course.Skipped = history.Complete, q.course.Skipped
	h.Course.Shortened = slices.ContainsFunc(h.Trials, func(t history.Trial) bool { return t.NotTried == history.LeftOutByBudget })
}

func (q *queue) Sending() time.Duration { return q.test.known.Sending }
func (q *queue) EventServer() string    { return q.test.known.EventServer }

func (q *queue) Applies(f plan.Fault) bool {
	k := &q.test.known
	switch kind := f.Halt.Kind(); {
	case k.Setup.Replay:
	case kind == fault.ExtendedOutage:
		return inject.CanExtend(q.test.Scenario.Test.Outage.Std(), k.Clock)
	case kind == fault.LateRestart:
		return k.Clock.InStep
	}
	return true
}

func (q *queue) Impossible(f plan.Fault) string {
	k := &q.test.known
	fresh := plan.Situation{Profile: &k.Profile, Choice: k.Setup.Choice, Broker: k.Setup.Broker, FixedTimers: !k.Clock.Skips(clock.NextTimer)}
	return fresh.Impossible(f.Injection)
}

func (q *queue) Expect(faults []plan.Fault) {
	if q.entries == nil && !q.test.known.Setup.Replay { // no fault has begun yet
		q.test.paces.expect(faults)
	}
	q.runner.expect(faults)
}

func (q *queue) Begin(ctx context.Context, f plan.Fault, early bool) (Turn, error) {
	e := q.add(f)
	e.early = early
	if i := slices.IndexFunc(q.entries, func(earlier *entry) bool { return earlier.fault.Name == f.Follows }); i >= 0 {
		e.follows = q.entries[i]
	}
	q.runner.enqueue(ctx, e)
	return turn{q, e}, nil
}

func (q *queue) Omit(f plan.Fault, why string) {
	e := q.add(f)
	e.finish(notTried(e.fault, why))
}

func (q *queue) add(f plan.Fault) *entry {
	f.Name = cmp.Or(f.Name, f.Halt.String())
	e := &entry{fault: f, known: q.test.known, begun: make(chan struct{}), ran: make(chan struct{}), done: make(chan struct{})}
	q.entries = append(q.entries, e)
	return e
}

// turn is a fault that has been queued.
type turn struct {
	queue *queue
	entry *entry
}

// Class waits for the fault's first run, but not for its comparison.
func (t turn) Class() string {
	q, r := t.queue, t.queue.learnFrom(t.entry)
	s := &q.searched
	s.Starts, s.Recoveries = append(s.Starts, r.Searched.Starts...), append(s.Recoveries, r.Searched.Recoveries...)
	if all := r.Searched.Rewrites; len(all) > 1 { // the first instance has had nothing to rewrite
		q.rewrites = append(q.rewrites, all[1:]...)
		s.Rewrites = q.rewrites
	}
	return r.Class
}

// learnFrom waits for the first run of a fault, and passes on what only a crash shows.
func (q *queue) learnFrom(e *entry) run.Recording {
	if <-e.ran; e.first.History != nil {
		p, shown := &q.test.known.Profile, &e.first.History.Profile
		p.Guesses.OwnOffsets = p.Guesses.OwnOffsets || shown.Guesses.OwnOffsets
		p.Jobs.Lease = max(p.Jobs.Lease, shown.Jobs.Lease)
		p.Subscription.Filters = slices.Compact(slices.Sorted(slices.Values(slices.Concat(p.Subscription.Filters, shown.Subscription.Filters))))
	}
	return e.first
}

// Search measures a large sample while the crashes run.
func (q *queue) Search(ctx context.Context) func() (run.Searched, error) {
	q.searched = q.test.latest.Searched
	sample, messages := q.test.known.Profile.Many, timing.Several
	var sampling sync.WaitGroup
	if size, known := q.agenda.SampleSize(), q.test.known; size > timing.Several {
		sampling.Go(func() {
			if line, ok := q.sample(ctx, known, size); ok {
				sample, messages = line, size
			}
		})
	}
	return func() (run.Searched, error) {
		sampling.Wait()
		for _, e := range q.entries {
			if opens := len(plan.Opening([]plan.Fault{e.fault})) > 0; opens {
				q.learnFrom(e)
			}
		}
		if q.test.awaitBaseline() == nil {
			q.agenda.Seen.Hidden = q.test.judge.HiddenSteps()
		}
		q.searched.Sample, q.searched.Messages = sample, messages
		return q.searched, nil // the runner keeps the errors
	}
}

func (q *queue) sample(ctx context.Context, known run.Knowledge, size int) (_ moment.Line, ok bool) {
	q.runner.awaitFirst()
	r, err := q.test.pool.perform(ctx, task{canWait: true, perform: func(ctx context.Context, w run.World) (run.Recording, error) {
		return run.Sample(ctx, w, known, size)
	}})
	if err != nil {
		q.runner.awaitBaseline() // its failure is the better reason
		q.runner.stop(err)
	}
	return r.Searched.Sample, err == nil
}
