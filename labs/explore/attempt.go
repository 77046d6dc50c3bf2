package explore

import (
	"context"
	"slices"
	"syscall"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// attempt is a fault in progress. It is the fault.Platform on which the program recovers.
type attempt struct {
	*injector
	trial *ledger.Trial
	left  []int // how often each probe showed the last message right after the crash
}

func (a *attempt) Reap(ctx context.Context) error {
	if err := a.supervisor.reap(ctx); err != nil {
		return err
	}
	a.prober.look(ctx)
	a.left = a.prober.times(a.trial.Messages[len(a.trial.Messages)-1])
	return nil
}

func (a *attempt) Resume(ctx context.Context) (err error) {
	t, w := a.trial, timing.Recovery(a.profile)
	if err := a.feeder.send(ctx, t, t.Fault.Meanwhile); err != nil {
		return err
	}
	// A program that skips a message commits that message only with a later message, so mqlab
	// sends one more if necessary.
	if a.profile.Source.Commits {
		if recovered, err := a.recoversAlone(ctx, w); recovered || err != nil {
			return err
		}
		if err := a.feeder.send(ctx, t, 1); err != nil {
			return err
		}
		w.Hasty = false
	}
	t.Stall, err = a.waiter.await(ctx, w, t)
	return err
}

// recoversAlone reports whether the program comes to rest soon, without having skipped a message.
func (a *attempt) recoversAlone(ctx context.Context, w timing.Window) (bool, error) {
	w.Patience = timing.ShortPatience(a.profile) + a.profile.Rhythm.Period
	stall, err := a.waiter.await(ctx, w, a.trial)
	skipped := ledger.Read(a.ledger, func(*ledger.Records) bool {
		return slices.ContainsFunc(a.trial.Messages, func(m *ledger.Message) bool {
			return m.Ending == history.PassedOver && !a.prober.work().Finished(m)
		})
	})
	return stall == nil && !skipped, err
}

func (a *attempt) Renew(ctx context.Context) (err error) {
	if a.trial.Stall != nil {
		return nil
	}
	if err = a.waiter.retire(ctx); err == nil {
		a.trial.Stall, err = a.waiter.await(ctx, timing.Recovery(a.profile), a.trial)
	}
	return err
}

func (a *attempt) TakeOver(ctx context.Context) error {
	if err := a.supervisor.evict(ctx); err != nil {
		return err
	}
	return a.secondInstance(ctx)
}

func (a *attempt) Join(ctx context.Context) error {
	a.ledger.With(func(*ledger.Records) { a.trial.Standby = true })
	return a.secondInstance(ctx)
}

// secondInstance starts an instance beside the struck instance. A frozen instance continues when
// the second instance has done its work.
func (a *attempt) secondInstance(ctx context.Context) (err error) {
	t, first := a.trial, a.supervisor.program
	start, overlap := timing.SecondInstance(a.profile)
	a.ledger.With(func(r *ledger.Records) { r.Contact.Subscribed = false })
	if err := a.supervisor.start(ctx); err != nil {
		return err
	}
	if _, err := a.waiter.await(ctx, start, t); err != nil {
		return err
	}
	if err := a.feeder.send(ctx, t, t.Fault.Meanwhile); err != nil {
		return err
	}
	first.Process.Signal(syscall.SIGCONT, true)
	if _, err := a.waiter.await(ctx, overlap, t); err != nil {
		return err
	}
	a.supervisor.terminate(ctx, first)
	if a.profile.Source.Commits { // the tap keeps a single list of members and offsets for both instances
		if err := a.supervisor.stop(ctx); err != nil {
			return err
		}
	}
	t.Stall, err = a.waiter.await(ctx, timing.Recovery(a.profile), t)
	return err
}

func (a *attempt) Rewind(ctx context.Context) error {
	rewinder, err := able[sources.Rewinder](a.source, "rewind a group")
	if err != nil {
		return err
	}
	if _, err := a.waiter.await(ctx, timing.Armed(a.profile), a.trial); err != nil {
		return err
	}
	if err := a.supervisor.stop(ctx); err != nil {
		return err
	}
	return rewinder.Rewind(ctx, a.trial.Span.Began)
}

func (a *attempt) RestartBroker(ctx context.Context) error {
	restarter, err := able[sources.Restarter](a.source, "inject a restart")
	if err != nil {
		return err
	}
	return restarter.Restart(ctx)
}
