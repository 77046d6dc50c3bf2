package explore

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
)

// introduce sends a request if the broker wants to ask about a half message. The broker can ask only
// a producer that it knows, and a client may connect with its first message.
func (a *attempt) introduce(ctx context.Context) (stalled bool, _ error) {
	if !a.profile.Source.Requests {
		return false, nil
	}
	for range timing.Introductions {
		if pending, err := a.source.Pending(ctx); err != nil || !pending.Undecided {
			return false, err
		}
		if failure, err := a.feeder.request(ctx, a.trial); err != nil || failure == "" {
			return a.trial.Stall != nil, err
		}
	}
	return false, nil
}

func (a overlap) Repeat(ctx context.Context) error {
	a.sendCopy(ctx)
	a.ledger.With((*ledger.Records).Release)
	return ctx.Err()
}

// sendCopy repeats the trial's open request, and waits until the copy has ended or stands still. The
// result is false if no request is open.
func (a overlap) sendCopy(ctx context.Context) bool {
	m := a.trial.Messages[len(a.trial.Messages)-1]
	if a.until(ctx, 0, func() bool { open, _ := m.Calls(); return open == 0 }) {
		return false
	}
	a.waiter.client.begin(ctx, m, 0)
	a.until(ctx, timing.ShortPatience(a.profile), func() bool { open, arrived := m.Calls(); return open == arrived })
	a.awaitTurn(ctx, func(ledger.State) bool {
		return a.until(ctx, 0, func() bool { open, _ := m.Calls(); return open < 2 })
	})
	return true
}

// SitOut ends early only if the requests have failed and left no trace. A silent relay may be pausing.
func (a overlap) SitOut(ctx context.Context) error {
	return a.waiter.skipper.amidOutage(func() error { return a.sitOut(ctx) })
}

// sitOut skips in small steps, so that a loop of short retries runs out as it would in real time.
func (a overlap) sitOut(ctx context.Context) (err error) {
	s := a.waiter.skipper
	began, calling, looked := s.now(), false, false
	timing.Until(ctx, a.clock, a.outage, func() bool {
		if err = a.restartInOutage(ctx, s.now().Sub(began)); err != nil {
			return true
		}
		if calling = a.prober.state().Calling != nil; !calling && !looked {
			if looked = true; a.leftNoTrace(ctx) {
				return true
			}
		}
		if !a.supervisor.program.Ended() && s.skips() && s.asleep() {
			s.skip(ctx, timing.NextStep)
		}
		return s.now().Sub(began) > a.outage
	})
	a.ledger.With(func(r *ledger.Records) {
		a.trial.Outage, a.trial.Outlasted = s.now().Sub(began), calling && !r.Latest().Ended()
	})
	return cmp.Or(err, ctx.Err())
}

// restartInOutage skips the pause between two starts of a program that ends without its server.
func (a *attempt) restartInOutage(ctx context.Context, passed time.Duration) error {
	if p, s := a.supervisor.program, a.waiter.skipper; p.Ended() && s.skips() {
		s.skip(ctx, max(0, timing.RestartPause(passed)-a.since(p.Started)))
		passed = 0
	}
	_, err := a.supervisor.keepRunning(ctx, passed)
	return err
}

func (a *attempt) leftNoTrace(ctx context.Context) bool {
	a.prober.look(ctx)
	return !a.prober.broken() && ledger.Read(a.ledger, func(*ledger.Records) bool {
		return !slices.ContainsFunc(a.trial.Messages, func(m *ledger.Message) bool { return !a.prober.work().Void(m) })
	})
}

func (a *attempt) Crash(ctx context.Context) error {
	a.ledger.With((*ledger.Records).KillInOutage)
	return a.supervisor.reap(ctx)
}

func (a *attempt) Restore(context.Context) error {
	a.ledger.With((*ledger.Records).Restore)
	return nil
}
