package baseline

import (
	"cmp"
	"context"
	"slices"

	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/internal/run/read"
)

// In the sandbox, each run has its own profiler.

// Inherit takes over what another profiler has learned about the idle program.
func (p *Profiler) Inherit(from *Profiler) {
	b := from.background
	p.trial, p.background = read.Trials(p.Ledger)[0], background{slices.Clone(b.line), slices.Clone(b.awaited), b.periodic}
}

// ObserveFresh is ObserveAgain for a program that has had at most one message. The batch comes last, because it may
// change the path of later messages.
func (p *Profiler) ObserveFresh(ctx context.Context) (err error) {
	w := timing.Armed(p.Profile)
	w.Least = 0 // the lines must show the real pauses
	err = p.observeOne(ctx, w)
	supply := p.Feeder.Scenario.Supply()
	if hasBatch := supply == 0 || supply >= len(p.trial.Messages)+timing.Several; hasBatch && p.goesOn(err) {
		if err := p.Waiter.AwaitTimedAcks(ctx, p.trial); err != nil {
			return err
		}
		p.Profile.Many, err = p.sample(ctx, timing.Several, timing.Batch(p.Profile, w))
	}
	if p.goesOn(err) {
		p.learnTimers(ctx, slices.Concat(p.Profile.One, p.Profile.Many))
		p.learnPolls(ctx)
	}
	p.attribute()
	return p.explain(ctx, err)
}

// RunSingle is Run for a test that has too few messages for a batch.
func (p *Profiler) RunSingle(ctx context.Context) error {
	p.single = true
	err := p.Run(ctx)
	if p.goesOn(err) {
		p.addEvents()
	}
	return err
}

// observeFirst records the lines of the first instance.
func (p *Profiler) observeFirst(ctx context.Context) error {
	w := timing.Baseline(p.Profile, p.Patience)
	if p.single {
		err := p.observeOne(ctx, w)
		p.Profile.Many = p.Profile.One
		return cmp.Or(err, requireEffect(p.Profile.One))
	}
	w, err := p.meet(ctx, w)
	if !p.goesOn(err) {
		return err
	}
	return p.observe(ctx, w)
}
