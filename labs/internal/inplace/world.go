// Package inplace runs all faults in one world: the program's own stores and a single broker. The instance that
// recovers from a fault meets the next one, and all messages are judged together after a last look.
package inplace

import (
	"cmp"
	"context"
	"time"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/inplace/state"
	"github.com/mqlab/mqlab/labs/internal/protect"
	"github.com/mqlab/mqlab/labs/internal/run/clock"
	"github.com/mqlab/mqlab/labs/internal/run/feed"
	"github.com/mqlab/mqlab/labs/internal/run/instance"
	"github.com/mqlab/mqlab/labs/internal/run/loop"
	"github.com/mqlab/mqlab/labs/internal/run/progress"
	"github.com/mqlab/mqlab/labs/internal/run/read"
	"github.com/mqlab/mqlab/labs/internal/run/record"
	"github.com/mqlab/mqlab/labs/internal/run/wait"
)

// World is the inject.World of a test in place.
type World struct {
	Patience   time.Duration
	Experiment bool // an experiment uses the world for one run, and compares its result with a reference
	Profile    *history.Profile
	Course     *history.Course
	Progress   *progress.Reporter
	Clock      *clock.Clock
	Loop       *loop.Loop
	Ledger     *ledger.Ledger
	Source     sources.Source
	Backlog    *protect.Backlog
	Supervisor *instance.Supervisor
	Prober     *state.Prober
	Totals     *state.Totals
	Waiter     *wait.Waiter
	Feeder     *feed.Feeder
	Recorder   *record.Recorder
}

// Enter is Prepare, and refuses a fault that could move the group past a foreign message or back before one.
func (w *World) Enter(ctx context.Context, f plan.Fault) (notTried string, _ error) {
	if f.Halt.Kind() == fault.KillTwin {
		if err := w.sweepEarlier(ctx); err != nil {
			return "", err
		}
	}
	if err := w.Prepare(ctx, f); err != nil {
		return "", err
	}
	moves := f.NewGroup || f.Halt.Kind() == fault.Rewind
	if !moves || !w.Backlog.Shared() {
		return "", nil
	}
	if err := w.Waiter.Retire(ctx); err != nil {
		return "", err
	}
	busy, err := w.Backlog.Busy(ctx)
	if busy {
		return history.SharedTopic, err
	}
	return "", err
}

// sweepEarlier lets a single instance finish what earlier faults have left to a sweeper. If two instances raced for
// that work, those faults would get the blame.
func (w *World) sweepEarlier(ctx context.Context) error {
	trials := read.Trials(w.Ledger)
	if w.Profile.Source.Jobs || w.Prober.Done(trials...) {
		return nil
	}
	defer w.Clock.ShortenPolls()()
	_, err := w.Waiter.Settle(ctx, wait.Settling{Trials: trials, Look: w.Prober.LookAfterSkips})
	return cmp.Or(err, w.Totals.Close(ctx, read.Current(w.Ledger), false))
}

// Leave waits for a slow timer, whose change to a total would otherwise count for the next fault.
func (w *World) Leave(ctx context.Context, t *ledger.Trial) error {
	lateTotals := w.Clock.Facts().SlowTimer && w.Totals.Any()
	if !lateTotals || t.Stall != nil {
		return nil
	}
	_, err := w.Feeder.Await(ctx, timing.Recovery(w.Profile), t)
	return err
}

// Prepare stops the running instance if it does not suit a fault.
func (w *World) Prepare(ctx context.Context, f plan.Fault) error {
	relays := w.Relay(f)
	if ledger.Read(w.Ledger, func(r *ledger.Records) bool { return w.suits(r.Latest(), f, relays) }) {
		if f.Messages > 1 { // the feeder stops a job worker before a batch
			return w.awaitBaselineAcks(ctx)
		}
		return nil
	}
	return w.retire(ctx)
}

// Relay sets the way of the next instances to their servers, and reports whether it leads through mqlab.
func (w *World) Relay(f plan.Fault) bool {
	relayed := w.relayedFor(f.Halt.Kind())
	w.Supervisor.Relay(relayed)
	return relayed != nil
}

// relayedFor puts the relay in the program's way only for the hazard that needs it. The instance after an outage
// meets that hazard next.
func (w *World) relayedFor(kind *fault.Kind) []string {
	switch {
	case kind.Relays, kind.Hazard == fault.Errors, kind == fault.OutageKill:
		return plan.Servers(w.Profile)
	}
	return nil
}

func (w *World) suits(i *ledger.Instance, f plan.Fault, relays bool) bool {
	kind := f.Halt.Kind()
	needsRelay := kind.Relays && relays
	switch {
	case f.NewGroup, i.Ahead, worn(i, kind), needsRelay && !i.Relayed:
		return false
	case !f.Fresh:
		return true
	case w.Profile.Source.Declared, f.Halt.Starting:
		return false
	}
	return !i.Used // it is as good as new
}

// worn reports whether a fault could get the blame for an instance's broken connections or stale memory.
func worn(i *ledger.Instance, next *fault.Kind) bool {
	switch i.Worn {
	case "":
		return false
	case fault.Workers:
		return true
	}
	return i.Worn != next.Hazard || i.Stale
}

// retire replaces the running instance. If it has survived errors, it first gets the time of day that its timers have
// skipped, because a retry may be waiting in its memory.
func (w *World) retire(ctx context.Context) error {
	if err := w.awaitBaselineAcks(ctx); err != nil {
		return err
	}
	owed := ledger.Read(w.Ledger, func(r *ledger.Records) time.Duration { return owedTime(r.Latest()) })
	if owed > 0 && !w.Course.Stuck {
		t := read.Current(w.Ledger)
		_, err := w.Waiter.Settle(ctx, wait.Settling{Trials: []*ledger.Trial{t}, Length: owed, Look: w.Prober.LookAfterSkips})
		if err = cmp.Or(err, w.Totals.Close(ctx, t, false)); err != nil {
			return err
		}
	}
	return w.Waiter.Retire(ctx)
}

// awaitBaselineAcks lets a job worker acknowledge the jobs that it has just got without a fault. If a stop brought them
// back, their duplicates would seem to need no fault. An experiment blames its own fault for them.
func (w *World) awaitBaselineAcks(ctx context.Context) error {
	if w.Experiment || w.Course.Stuck {
		return nil
	}
	t := read.Current(w.Ledger)
	holdsJobs := ledger.Read(w.Ledger, func(r *ledger.Records) bool { return r.Latest().Used && r.Latest().Serves() })
	if t.Index > 0 || !holdsJobs {
		return nil
	}
	return w.Waiter.AwaitTimedAcks(ctx, t)
}

func owedTime(i *ledger.Instance) time.Duration {
	switch i.Worn {
	case "", fault.Instances:
		return 0
	}
	if !i.Serves() || i.Ahead {
		return 0
	}
	return timing.CatchUp(i.Nudged)
}
