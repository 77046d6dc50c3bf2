package inject

import (
	"context"

	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/wait"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// checkTransit checks that a new message leaves its inbox without a restart. If the rest of its work only changes totals,
// it seems done already. The last restart would then empty the inbox, and so hide a dead loop.
func (a lasting) checkTransit(ctx context.Context) error {
	if !a.Profile.Clock.Skips {
		return nil
	}
	if stuck, err := a.keepsMessagesInTransit(ctx); !stuck || err != nil {
		return err
	}
	if err := a.Waiter.Retire(ctx); err != nil {
		return err
	}
	if _, err := a.Feeder.Await(ctx, timing.Armed(a.Profile), a.latestOnly()); err != nil {
		return err
	}
	if _, err := a.staysInTransit(ctx); err != nil || a.isInTransit(ctx) {
		return err
	}
	a.noteDeadLoop(a.latestOnly())
	return nil
}

// keepsMessagesInTransit reports whether not even a later message leaves its inbox. The first ones may stay only because
// their clean-up has met a broken connection.
func (a lasting) keepsMessagesInTransit(ctx context.Context) (bool, error) {
	if stays, err := a.staysInTransit(ctx); !stays || err != nil {
		return false, err
	}
	for range timing.StaleConnections {
		if a.Feeder.Exhausted() {
			return false, nil
		}
		if err := a.Feeder.SendBatch(ctx, a.trial, 1); err != nil || a.trial.Stall != nil {
			return false, err
		}
		if err := a.finish(ctx, timing.Recovery(a.Profile)); err != nil || a.trial.Stall != nil {
			return false, err
		}
		if !a.isInTransit(ctx) {
			return false, nil
		}
	}
	return a.staysInTransit(ctx)
}

// staysInTransit reports whether the latest message is still in its inbox after a sweeper has had all its time.
func (a lasting) staysInTransit(ctx context.Context) (stays bool, _ error) {
	look := func(ctx context.Context) { stays = a.isInTransit(ctx) }
	if look(ctx); !stays {
		return false, nil
	}
	hasLeft := func() bool { return !stays }
	h, err := a.Waiter.Settle(ctx, wait.Settling{Trials: []*ledger.Trial{a.latestOnly()}, Length: timing.SweeperWait, Look: look, Until: hasLeft})
	return stays && h.Reached >= timing.SweeperWait, err
}

func (a lasting) isInTransit(ctx context.Context) bool {
	return a.Done.InTransit(ctx, ledger.Last(a.trial))
}
