package feed

import (
	"context"
	"errors"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/loop"
	"github.com/mqlab/mqlab/servicetest/sources"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// The user's command may add a job through the API of the worker itself. Such a job cannot wait for a start, and a
// fault can make its command fail.

// CallsProgram reports whether the user's command is known to add its jobs through the program.
func (f *Feeder) CallsProgram() bool { return ledger.Read(f.Ledger, (*ledger.Records).CallsProgram) }

// addJob runs the user's command for a job.
func (f *Feeder) addJob(ctx context.Context, m *ledger.Message, p sources.Parcel) error {
	f.failure = ""
	to, err := f.awaitCallee(ctx, p.Lane)
	if err != nil {
		return err
	}
	p.Lead = func(asked uint16) (port uint16, ours bool) {
		f.Ledger.With(func(r *ledger.Records) { port, ours = r.CommandConnects(m, to, asked) })
		return port, ours
	}
	limited, release := f.untilAbandoned(ctx)
	err = f.send(limited, p)
	release()
	var answer []byte
	var called bool
	f.Ledger.With(func(r *ledger.Records) { answer, called = r.CommandEnded() })
	failed := called && errors.As(err, new(history.Obstacle)) && ctx.Err() == nil
	if !failed || p.Again || !ledger.Struck(f.Ledger, ledger.Current(f.Ledger)) {
		return err
	}
	f.failure = f.Client.Describe(answer, err)
	f.Ledger.With(func(r *ledger.Records) { r.CallFailed(m, f.failure) })
	return nil
}

// awaitCallee starts the program if necessary, and waits for its API. If no instance gets ready, it returns the latest,
// and the command will fail.
func (f *Feeder) awaitCallee(ctx context.Context, lane int) (to *ledger.Instance, _ error) {
	if !f.CallsProgram() {
		return f.Supervisor.Latest(), nil
	}
	limit, exits := f.Patience, f.Supervisor.Exits()
	if ledger.Recovering(f.Ledger) {
		limit = timing.ShortPatience(f.Profile)
	}
	var struck bool // the fault's own steps must come before any restart
	update := func(ctx context.Context, now loop.State) (err error) {
		f.Ledger.With(func(r *ledger.Records) { to, struck = r.Callee(lane), r.Current.JustStruck() })
		if to == nil && !struck {
			_, err = f.Supervisor.KeepRunning(ctx, now.Elapsed)
		}
		return err
	}
	next := func(loop.State) loop.Action {
		return loop.StopIf(to != nil || struck || f.Supervisor.Exits()-exits >= timing.CrashLoop)
	}
	_, err := f.Loop.Run(ctx, loop.Goal{Why: forStart, Limit: limit, Update: update, Next: next})
	if to == nil {
		to = f.Supervisor.Latest()
	}
	return to, err
}

// untilAbandoned returns a context that ends a call which a fault keeps from its answer. The fault may hold the
// program until its next step, which cannot come while the feeder waits.
func (f *Feeder) untilAbandoned(ctx context.Context) (_ context.Context, release func()) {
	ctx, cancel := context.WithCancel(ctx)
	if !f.CallsProgram() {
		return ctx, cancel
	}
	struck := func() bool {
		return ledger.Read(f.Ledger, func(r *ledger.Records) bool { return r.Current.JustStruck() })
	}
	patience, done := timing.AbandonedCall(f.took), make(chan struct{})
	go func() {
		defer close(done)
		if timing.Until(ctx, f.Clock, f.Patience, struck) {
			timing.Until(ctx, f.Clock, patience, func() bool { return false })
			cancel()
		}
	}()
	return ctx, func() {
		cancel()
		<-done
	}
}
