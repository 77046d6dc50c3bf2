package inject

import (
	"context"
	"slices"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/run/loop"
	"github.com/mqlab/mqlab/servicetest/run/wait"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// In the steps of this file, a handler is held while another one gets its message. Every hold has a bound, because a
// lock or a blocking client may keep the awaited event from coming.

const (
	forTurn   = wait.ForTurn
	forSecond = wait.ForSecond
)

// until waits for a condition on the ledger's records.
func (a *attempt) until(ctx context.Context, why string, limit time.Duration, condition func() bool) bool {
	return a.Loop.Until(ctx, why, limit, func() bool {
		a.Supervisor.ReapOther(ctx) //nolint:errcheck // a membership also expires
		return a.holds(condition)
	})
}

func (a *attempt) release() { a.Ledger.With((*ledger.Records).Release) }

func never() bool { return false }

// redelivered needs the lock.
func (a *attempt) redelivered() bool {
	return slices.ContainsFunc(a.trial.Messages, func(m *ledger.Message) bool { return m.Redelivered })
}

// acknowledged never holds for a job, whose ack is unknown.
func (a *attempt) acknowledged() bool {
	st := a.Prober.State()
	return len(st.Owed)+st.Uncommitted == 0 && st.Fetched.IsZero()
}

// awaitTurn waits until a second handler is done, or has stood still for a while. A new instance gets longer,
// unless a server is blocking it, because its first message may have to wait for a pool or a child process.
func (a *attempt) awaitTurn(ctx context.Context, done func() bool) {
	turn, latest := timing.Turn(a.Profile), a.Supervisor.Latest()
	var warmUp time.Duration
	if a.Supervisor.Other() != nil {
		warmUp = timing.Reaction
	}
	a.Loop.Await(ctx, forTurn, timing.LongestTurn(a.Profile)+warmUp, func(now loop.State) loop.Action {
		blocked := ledger.Read(a.Ledger, func(r *ledger.Records) bool { return r.Blocked(latest, turn) })
		switch {
		case done():
			return loop.Stop()
		case blocked && now.Silence.Real > turn: // its request stays open, so only its threads can come to rest
			return loop.StopIf(latest.Idle())
		case now.Silence.Real > turn+warmUp:
			return loop.Stop().AtRest()
		}
		return loop.Sleep()
	})
}

func (a *attempt) Overtake(ctx context.Context) error {
	held, contact := a.Supervisor.Latest(), ledger.ContactOf(a.Ledger)
	limit := timing.Reconnect(contact.Reconnect)
	if unmeasured := contact.Cuts == 1; unmeasured {
		limit = timing.Reconnect(timing.ShortPatience(a.Profile))
	}
	next := func(now loop.State) loop.Action {
		_, alone := held.Process.Idle()
		switch cannotReconnect := alone || held.Ended(); {
		case cannotReconnect, a.holds(a.redelivered):
			return loop.Stop()
		case now.Elapsed < timing.Reaction, !now.Clock.InStep, !now.Clock.MovesBroker(clock.Shortcut):
			return loop.Sleep()
		}
		return loop.Hurry(clock.Shortcut, timing.Hurry).After(timing.HurryEvery) // through a back-off
	}
	// The next wait reports an error.
	_, _ = a.Loop.Run(ctx, loop.Goal{Why: wait.ForReconnect, Within: limit, Held: held.ID, Next: next})
	if a.holds(a.redelivered) {
		a.awaitTurn(ctx, a.acknowledged)
	}
	a.release()
	return a.await(ctx, timing.Woken(a.Profile, false))
}

func (a *attempt) TakeOver(ctx context.Context) error {
	if err := a.beside(ctx, func() error { return a.await(ctx, timing.SecondInstance(a.Profile)) }); err != nil {
		return err
	}
	return a.part(ctx, timing.Woken(a.Profile, true))
}

func (a *attempt) Race(ctx context.Context) error {
	err := a.beside(ctx, func() error {
		switch {
		case !a.awaitSecond(ctx):
			a.noteRefusal(ctx)
		case a.sendCopy(ctx):
		case a.until(ctx, forSecond, timing.HandOver(a.Profile), a.redelivered):
			a.awaitTurn(ctx, a.acknowledged)
		}
		return nil
	})
	if err != nil {
		return err
	}
	return a.part(ctx, timing.Woken(a.Profile, false))
}

func (a *attempt) Compete(ctx context.Context) error {
	_, second, err := a.startSecond(ctx)
	if err != nil {
		return err
	}
	if !a.awaitSecond(ctx) {
		return a.keptOut(ctx)
	}
	if err := a.sendMeanwhile(ctx); err != nil {
		return err
	}
	if a.until(ctx, forSecond, timing.Reaction+timing.HandOver(a.Profile), func() bool { return second.Used }) {
		a.awaitTurn(ctx, never)
	}
	a.release()
	return a.part(ctx, timing.Woken(a.Profile, false))
}

// awaitSecond waits for the start of an instance that a held instance may block.
func (a *attempt) awaitSecond(ctx context.Context) (admitted bool) {
	second := a.Supervisor.Latest()
	a.until(ctx, forSecond, timing.ShortPatience(a.Profile), func() bool {
		blocked := a.Clock.Since(second.Started) > timing.BlockedStart(a.Profile) && second.Idle()
		return blocked || startIsOver(second)
	})
	return a.admitted(ctx)
}

// beside gives the messages of a frozen instance to a second instance, and wakes the frozen one after a wait.
func (a *attempt) beside(ctx context.Context, await func() error) error {
	defer a.release()
	defer a.Supervisor.Latest().Process.Signal(syscall.SIGCONT, true)
	if a.Profile.Source.Subscribes() {
		if err := a.Supervisor.Evict(ctx); err != nil {
			return err
		}
	}
	if err := a.Supervisor.StartSecond(ctx); err != nil {
		return err
	}
	if err := await(); err != nil {
		return err
	}
	return a.sendMeanwhile(ctx)
}
