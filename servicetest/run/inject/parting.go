package inject

import (
	"context"
	"fmt"
	"time"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/loop"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// The steps of this file lead from two instances back to one.

// admitted reports whether a second instance can get messages. A job queue may still turn a worker away after its
// first request.
func (a *attempt) admitted(ctx context.Context) bool {
	if a.Profile.Source.Jobs {
		a.Waiter.Quiet(ctx, timing.ShortPatience(a.Profile), timing.SecondQuiet)
		return a.secondWorkerRuns()
	}
	return a.holds(func() bool { return a.Supervisor.Latest().Ready })
}

func (a *attempt) secondWorkerRuns() bool {
	second := a.Supervisor.Latest()
	return a.holds(func() bool { return second.Ready && !second.Ended() })
}

// exclusion matches the last words of a program that lets a single instance run.
var exclusion = lazy.Regexp(
	`(?i)\b(f?lock(ed|file)?|lease|leader|exclusive|fenced|busy|already (running|bound)|another instance|BlockingIOError)\b`)

// noteRefusal records why the second instance has not subscribed.
func (a *attempt) noteRefusal(ctx context.Context) {
	const lastWords = 3 // lines
	t, second := a.trial, a.Supervisor.Latest()
	excluded := func() bool { return exclusion().MatchString(second.Output.Lines(lastWords)) }
	a.until(ctx, forSecond, timing.LastOutput, func() bool { return !second.Ended() || excluded() })
	a.Ledger.With(func(*ledger.Records) {
		switch {
		case !second.Ended():
			t.KeptOut = fmt.Sprintf("a second instance has waited for %s", a.Clock.Since(second.Started).Round(time.Second))
		case excluded():
			t.KeptOut = "a second instance ends: " + a.Supervisor.Ending(second)
		default:
			t.Missed = "a second instance ends: " + a.Supervisor.Ending(second)
		}
	})
}

// keptOut ends a fault whose second instance has not subscribed.
func (a *attempt) keptOut(ctx context.Context) error {
	a.noteRefusal(ctx)
	a.single = true
	a.release()
	a.Supervisor.Latest().Process.Kill()
	if err := a.Supervisor.StopBoth(ctx); err != nil {
		return err
	}
	return a.recover(ctx)
}

// part lets two instances come to rest, and stops the earlier one.
func (a *attempt) part(ctx context.Context, w timing.Window) error {
	if a.Profile.Source.Jobs && !a.secondWorkerRuns() { // it would end at every start
		a.Loop.Await(ctx, "late work", w.Patience, func(now loop.State) loop.Action { return loop.StopIf(now.Silence.Real > w.Missing) })
	} else if err := a.await(ctx, w); err != nil {
		return err
	}
	a.noteSurvivors()
	a.signalOther()
	return a.dismiss(ctx, a.Supervisor.PlannedGrace())
}

// signalOther begins the shutdown of the earlier instance.
func (a *attempt) signalOther() {
	if other := a.Supervisor.Other(); other != nil {
		a.Ledger.With(func(*ledger.Records) { other.Stopping = true })
		other.Process.Signal(a.Ledger.StopSignal, false)
	}
}

// dismiss waits for the end of the earlier instance, and lets the latest instance take over.
func (a *attempt) dismiss(ctx context.Context, grace time.Duration) error {
	a.endRace()
	a.Ledger.With(func(r *ledger.Records) {
		r.Release()
		r.Latest().Worn = a.trial.FaultKind().Hazard
	})
	if other := a.Supervisor.Other(); other != nil {
		a.Supervisor.HastenEnd(ctx, other)
		a.Supervisor.AwaitEnd(ctx, other, grace)
	}
	if a.Profile.Source.OnlyRequests { // a probe may need the service on its usual port
		if err := a.Supervisor.StopBoth(ctx); err != nil {
			return err
		}
	}
	return a.recover(ctx)
}
