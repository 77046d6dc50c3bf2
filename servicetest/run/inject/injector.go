// Package inject takes the program through a fault: it sends messages until the fault strikes, and then does for the
// program what its platform would. The kinds of faults in package fault list those steps. The strike itself is
// in ledger/internal/records/strike.go.
//
// # Blind spots
//
//   - A stalled write fires only timeouts of up to a minute that run in another thread. It misses a loop that counts short
//     sleeps, and a skipped Kafka record whose lock the next record needs. After a requeue, the stall lasts only about
//     another second.
//   - An alarm does not go off in SQLite, in a call to a mock, or if it is set with timer_create. A client in C may report a
//     broken connection instead.
//   - An ignored timeout of a flush is missed if it exceeds the outage, or if a consumer writes nothing after its publish.
//   - A frozen instance continues once the second has slept for about a second, and a sweeper is held for a few seconds,
//     because it may have a lease. Races with longer pauses are missed.
//   - Two workers meet inside their claims only if the queue is an SQL table, and the program does not add the jobs itself.
//   - If an outage ends a loop whose work only changes totals, that is found only by the rows that stay in its inbox. The
//     clock must skip.
//   - In an extended outage, a retry loop gets about 200 skips, so a higher limit of attempts may not run out.
package inject

import (
	"cmp"
	"context"
	"sync/atomic"
	"time"

	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/run/done"
	"github.com/mqlab/mqlab/servicetest/run/feed"
	"github.com/mqlab/mqlab/servicetest/run/instance"
	"github.com/mqlab/mqlab/servicetest/run/loop"
	"github.com/mqlab/mqlab/servicetest/run/probes"
	"github.com/mqlab/mqlab/servicetest/run/request"
	"github.com/mqlab/mqlab/servicetest/run/wait"
	"github.com/mqlab/mqlab/servicetest/sources"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Injector injects one fault after another.
type Injector struct {
	// BeforeFollowUp is called before a message that only shows whether the program still works. It can call that off.
	BeforeFollowUp func(context.Context, *ledger.Trial) (send bool, _ error)
	// HoldJobs calls a function, while the waiting jobs are locked if their queue has locks.
	HoldJobs   func(ctx context.Context, during func(locked bool) error) error
	Outage     time.Duration // the user's choice, or 0
	Patience   time.Duration
	Setup      *history.Setup
	Profile    *history.Profile
	Course     *history.Course
	Clock      *clock.Clock
	Loop       *loop.Loop
	Ledger     *ledger.Ledger
	Source     sources.Source
	Supervisor *instance.Supervisor
	Prober     *probes.Prober
	Invariants *probes.Invariants
	Done       *done.Tracker
	Client     *request.Client
	Waiter     *wait.Waiter
	Feeder     *feed.Feeder

	race     atomic.Pointer[pollerRace]
	stalled  []fault.Hazard // see plan.Situation
	filtered bool           // as above
	single   bool           // a second instance does not start beside the first
}

// Result is a finished fault.
type Result struct {
	Trial *ledger.Trial
	Left  []int // how often each probe showed the last message right after a crash
}

// Impossible returns why a fault cannot be tried, or "".
func (in *Injector) Impossible(f plan.Fault) string {
	now := plan.Situation{
		Profile:     in.Profile,
		Choice:      in.Setup.Choice,
		Broker:      in.Setup.Broker,
		Stuck:       in.Course.Stuck,
		Stalled:     in.stalled,
		Filtered:    in.filtered,
		FixedTimers: !in.Clock.Facts().Skips(clock.NextTimer),
	}
	return now.Impossible(f.Injection)
}

// Counts reports whether a trial's failure counts for the verdict.
func (in *Injector) Counts(t *ledger.Trial) bool {
	return in.Setup.Replay || in.Setup.Choice.Counts(t.FaultKind(), in.Profile)
}

// RealOutage bounds an outage in real time.
func (in *Injector) RealOutage() time.Duration { return cmp.Or(in.Outage, timing.Outage) }

// Omit records a fault that is not tried.
func (in *Injector) Omit(f plan.Fault, reason string) Result {
	return ledger.Read(in.Ledger, func(r *ledger.Records) Result {
		t := r.Add(f.Injection)
		t.Point, t.NotTried = f.Point, reason
		return Result{Trial: t}
	})
}

// Inject strikes the program while it handles new messages, and waits until it has recovered.
func (in *Injector) Inject(ctx context.Context, f plan.Fault) (Result, error) {
	if reason := in.Impossible(f); reason != "" {
		return in.Omit(f, reason), nil
	}
	if err := in.enter(ctx, f); err != nil {
		return Result{}, err
	}
	a := in.begin(f)
	err := a.run(ctx, f)
	return Result{Trial: a.trial, Left: a.left}, err
}

func (in *Injector) begin(f plan.Fault) *attempt {
	if in.Course.Stage == history.Baseline {
		in.Course.Stage = history.Faults
	}
	a := &attempt{Injector: in}
	in.Ledger.With(func(r *ledger.Records) {
		a.trial = r.Add(f.Injection)
		a.trial.Point = f.Point
		r.Current, a.trial.Covers = a.trial, f.Covers
	})
	return a
}

// End notes the end of a trial.
func (in *Injector) End(t *ledger.Trial) {
	t.Span.Ended = in.Clock.Now()
}

// Restart replaces the instance that a fault has left stuck, and rules out the other faults of that hazard.
func (in *Injector) Restart(ctx context.Context, t *ledger.Trial) error {
	if t.Stall.Unanswered { // its shutdown would wait for the call too
		in.Supervisor.Latest().Process.Kill()
	}
	if err := in.Supervisor.Stop(ctx); err != nil {
		return err
	}
	stall, err := in.Feeder.Await(ctx, timing.SecondInstance(in.Profile), t)
	in.Course.Stuck, in.stalled = stall != nil, append(in.stalled, t.FaultKind().Hazard)
	return err
}

// able returns an optional interface of a source.
func able[T any](source sources.Source, to string) (T, error) {
	optional, ok := source.(T)
	if !ok {
		return optional, history.Obstaclef("mqlab cannot %s on this broker", to)
	}
	return optional, nil
}
