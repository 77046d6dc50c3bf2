// Package feed gives the program new messages, and the later messages of their life cycles.
package feed

import (
	"cmp"
	"context"
	"time"

	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/run/done"
	"github.com/mqlab/mqlab/servicetest/run/instance"
	"github.com/mqlab/mqlab/servicetest/run/loop"
	"github.com/mqlab/mqlab/servicetest/run/probes"
	"github.com/mqlab/mqlab/servicetest/run/request"
	"github.com/mqlab/mqlab/servicetest/run/wait"
	"github.com/mqlab/mqlab/servicetest/sources"
	"github.com/mqlab/mqlab/servicetest/timing"
)

const forStart = "the program to start"

// Feeder sends the messages of a test.
type Feeder struct {
	Scenario   *scenario.Scenario
	Reserve    func(count int64) (int64, error)
	First      int64            // the number that stands for the first sample
	Now        func() time.Time // on the program's clock
	SentWord   history.Word
	Patience   time.Duration
	Clock      *clock.Clock
	Loop       *loop.Loop
	Ledger     *ledger.Ledger
	Source     sources.Source
	Profile    *history.Profile
	Supervisor *instance.Supervisor
	Waiter     *wait.Waiter
	Prober     *probes.Prober
	Done       *done.Tracker
	Client     *request.Client

	took     time.Duration
	failure  string // why a fault has made the latest call to the worker's API fail
	seeded   func()
	unseeded bool
	parts    int // see LimitParts
}

// Took returns the time that the latest message took to send, or would have taken without a replay.
func (f *Feeder) Took() time.Duration {
	if source, replays := f.Source.(sources.Replayer); replays {
		return max(f.took, source.Spared())
	}
	return f.took
}

// SkipSeeds sends all further messages without their seeds.
func (f *Feeder) SkipSeeds() { f.unseeded = true }

// AfterSeeds sets a function that is called between a seed and its message. It may be nil.
func (f *Feeder) AfterSeeds(seeded func()) { f.seeded = seeded }

// LimitParts ends each further life cycle after some of its messages. 0 is no limit.
func (f *Feeder) LimitParts(parts int) { f.parts = parts }

// ChoosesLanes reports whether mqlab picks the partitions. The user's command and a service pick them themselves.
func (f *Feeder) ChoosesLanes() bool { return f.Scenario.Send+f.Scenario.Request() == "" }

// Finish is Await for a single trial, in which it notes a stall. It does nothing if the trial has stalled already.
func (f *Feeder) Finish(ctx context.Context, t *ledger.Trial, w timing.Window) (err error) {
	if t.Stall == nil {
		t.Stall, err = f.Await(ctx, w, t)
	}
	return err
}

// Feed arms a trial's fault and hands the program new messages all at once. It returns when the
// fault has struck or the program is at rest.
func (f *Feeder) Feed(ctx context.Context, t *ledger.Trial, count int, w timing.Window) error {
	atOnce, inTurn := count, f.takeTurns(t, count)
	if inTurn || t.Fault.Every > 0 {
		atOnce = 1
	}
	// A worker finds a batch only if the jobs are there before it starts. One that adds them itself is held instead.
	if f.Profile.Source.Jobs && atOnce > 1 && !f.CallsProgram() {
		if err := f.Waiter.Retire(ctx); err != nil {
			return err
		}
	}
	release := ledger.Read(f.Ledger, func(r *ledger.Records) func() { return r.Arm(t, atOnce, f.Profile) })
	defer f.Ledger.With((*ledger.Records).Disarm)
	if largeSample := t.Kind == "" && count > timing.Several; largeSample || inTurn { // the program works while the rest is sent
		release()
	}
	err := f.SendBatch(ctx, t, atOnce)
	release()
	if err != nil {
		return err
	}
	if err := f.sendRest(ctx, t, count-atOnce); err != nil {
		return err
	}
	if err := f.Finish(ctx, t, w); err != nil {
		return err
	}
	if ledger.Struck(f.Ledger, t) && t.FaultKind().Interrupts() {
		return f.flush(ctx, t.Messages...)
	}
	return nil
}

// takeTurns reports whether each request waits for the previous one. They do without a fault and in a long series, so
// that their moments take turns too.
func (f *Feeder) takeTurns(t *ledger.Trial, count int) bool {
	if !f.Profile.Source.Requests {
		return false
	}
	return t.Kind == "" || count > timing.Several+1
}

// sendRest sends messages one by one until the fault strikes: at the fault's interval, or else in turn.
func (f *Feeder) sendRest(ctx context.Context, t *ledger.Trial, count int) error {
	for range count {
		if t.Fault.Every > 0 {
			f.Loop.Until(ctx, "steady traffic", t.Fault.Every.Std(), func() bool { return ledger.Struck(f.Ledger, t) })
		} else if err := f.Finish(ctx, t, timing.Window{Prompt: true}); err != nil {
			return err
		}
		if failed := t.Stall != nil || f.Refusal(t) != ""; failed || ledger.Struck(f.Ledger, t) {
			return nil
		}
		if err := f.Send(ctx, t, 0); err != nil {
			return err
		}
	}
	return nil
}

// SendBatch sends the messages that a fault begins with.
func (f *Feeder) SendBatch(ctx context.Context, t *ledger.Trial, count int) error {
	if !f.Profile.Source.Requests {
		return f.sendEach(ctx, t, count)
	}
	// No queue keeps a request, so the service must be ready.
	if err := f.Finish(ctx, t, timing.Window{Prompt: true}); err != nil || t.Stall != nil {
		return err
	}
	err := f.sendEach(ctx, t, count)
	if count > 1 && f.Profile.Source.Subscribes() { // a service that reads its own events should get them as a batch
		f.Loop.Until(ctx, "the answer to a request", timing.GatherTimeout, func() bool { return f.Prober.State().Calling == nil })
	}
	return err
}

func (f *Feeder) sendEach(ctx context.Context, t *ledger.Trial, count int) (err error) {
	for i := range count {
		switch spoils := t.FaultKind().Spoils(); {
		case spoils && i == count/2:
			err = f.sendSpoiled(ctx, t)
		case t.Fault.Together, spoils: // the others must wait behind the bad message
			err = f.Send(ctx, t, 0)
		default:
			err = f.Send(ctx, t, plan.Lane(f.Profile, i))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Refusal returns why a request of the latest sample of the baseline run has failed, or "".
func (f *Feeder) Refusal(t *ledger.Trial) (why string) {
	f.Ledger.With(func(*ledger.Records) {
		for _, m := range t.Messages[t.Fed:] {
			if t.Kind == "" && m.Optional {
				why = cmp.Or(why, m.Call.Failure)
			}
		}
	})
	return why
}

// Request sends a new request when the program is ready, and returns why it has failed, or "".
func (f *Feeder) Request(ctx context.Context, t *ledger.Trial) (failure string, _ error) {
	if f.CallsProgram() {
		err := f.Send(ctx, t, 0)
		return f.failure, err
	}
	if err := f.SendBatch(ctx, t, 1); err != nil {
		return "", err
	}
	if err := f.Finish(ctx, t, timing.Window{Prompt: true}); err != nil || t.Stall != nil {
		return "", err
	}
	if call := ledger.Locked(f.Ledger, func() history.Call { return ledger.Last(t).Call }); !call.Answered {
		return call.Failure, nil
	}
	return "", nil
}
