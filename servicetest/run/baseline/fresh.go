package baseline

import (
	"cmp"
	"context"
	"slices"

	"github.com/mqlab/mqlab/servicetest/timing"
)

// ObserveFresh is ObserveAgain for a program that has had at most one message. The batch comes last, because it may
// change the path of later messages.
func (p *Profiler) ObserveFresh(ctx context.Context) (err error) {
	w := timing.Armed(p.Profile)
	w.Least = 0 // the lines must show the real pauses
	err = p.ObserveOne(ctx, w)
	supply := p.Feeder.Scenario.Supply()
	if hasBatch := supply == 0 || supply >= len(p.Trial.Messages)+timing.Several; hasBatch && p.GoesOn(err) {
		if err := p.Waiter.AwaitTimedAcks(ctx, p.Trial); err != nil {
			return err
		}
		p.Profile.Many, err = p.sample(ctx, timing.Several, timing.Batch(p.Profile, w))
	}
	if p.GoesOn(err) {
		p.learnTimers(ctx, slices.Concat(p.Profile.One, p.Profile.Many))
		p.learnPolls(ctx)
	}
	p.Attribute()
	return p.Explain(ctx, err)
}

// RunSingle is Run for a test that has too few messages for a batch.
func (p *Profiler) RunSingle(ctx context.Context) error {
	p.single = true
	err := p.Run(ctx)
	if p.GoesOn(err) {
		p.addEvents()
	}
	return err
}

// observeFirst records the lines of the first instance.
func (p *Profiler) observeFirst(ctx context.Context) error {
	w := timing.Baseline(p.Profile, p.Patience)
	if p.single {
		err := p.ObserveOne(ctx, w)
		p.Profile.Many = p.Profile.One
		return cmp.Or(err, requireEffect(p.Profile.One))
	}
	w, err := p.meet(ctx, w)
	if !p.GoesOn(err) {
		return err
	}
	return p.observe(ctx, w)
}
