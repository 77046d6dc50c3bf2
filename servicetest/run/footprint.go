package run

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/done/footprint"
	"github.com/mqlab/mqlab/servicetest/run/wait"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// learnFootprint settles the program, and learns the footprint from single messages.
func (r *running) learnFootprint(ctx context.Context) error {
	if r.faultless().Stall != nil {
		return nil
	}
	defer r.Clock.ShortenPolls()()
	r.Done.NoteQueue(r.queue())
	b, err := r.watchStores(ctx)
	if !r.Profiler.GoesOn(err) {
		return r.Profiler.Explain(ctx, err)
	}
	b.Numbers, b.Settled = ledger.Numbers(r.faultless().Messages), r.Done.Look(ctx, true)
	if b.Singles != nil {
		r.Done.Learn(b)
	}
	r.Done.Look(ctx, false)
	r.Prober.Look(ctx)
	return ctx.Err()
}

// watchStores follows single messages and the settling program through the stores.
func (r *running) watchStores(ctx context.Context) (b footprint.Baseline, err error) {
	b = footprint.Baseline{Idle: new(footprint.Idle), Exempt: r.Done.Exempt}
	b.Singles, err = r.singles(ctx)
	if !r.Profiler.GoesOn(err) {
		return b, err
	}
	lag, err := r.settleIdle(ctx, b.Idle)
	if err != nil || lag == 0 {
		return b, err
	}
	// From now on each wait includes the slow timer, so the program is measured again.
	r.Profile.Lag = max(r.Profile.Lag, lag)
	r.Clock.NoteSlowTimer()
	if err := r.Profiler.ObserveOne(ctx, timing.Armed(r.Profile)); err != nil {
		return b, err
	}
	r.Profiler.Attribute()
	b.Singles, err = r.singles(ctx)
	return b, err
}

// singles follows two messages through the stores, one after the other. The result is nil if there is no store.
func (r *running) singles(ctx context.Context) (singles []footprint.Single, err error) {
	w := timing.Armed(r.Profile)
	w.Hasty = true
	if r.Done.Look(ctx, true).Partial() { // an older row of a large table shows only once it has changed
		err = r.Feeder.Feed(ctx, r.faultless(), 1, w)
		r.Done.Look(ctx, true)
	}
	for len(singles) < 2 && r.Profiler.GoesOn(err) {
		if !r.Done.HasStores() {
			break
		}
		var single footprint.Single
		single, err = r.follow(ctx, w, singles != nil)
		singles = append(singles, single)
		if r.Done.Latest().Reveals(single.Looks[0]) { // the older rows would pass for this message's work
			singles = nil
		}
	}
	r.Course.Stuck = r.faultless().Stall != nil
	return singles, err
}

func (r *running) follow(ctx context.Context, w timing.Window, eachChange bool) (footprint.Single, error) {
	single := &footprint.Single{Looks: []footprint.Snapshot{r.Done.Latest()}}
	r.Feeder.AfterSeeds(func() { single.Seeded = r.Done.Look(ctx, true) })
	if eachChange {
		r.Done.Follow(single)
	}
	err := cmp.Or(r.Feeder.Feed(ctx, r.faultless(), 1, w), r.Profiler.Refused())
	r.Feeder.AfterSeeds(nil)
	r.Done.Follow(nil)
	after := r.Done.Look(ctx, true)
	single.Number, single.Looks = ledger.Last(r.faultless()).Number, append(single.Looks, after)
	return *single, err
}

// settleIdle returns a bound for the period of the slowest timer that has still worked on the messages, or 0.
func (r *running) settleIdle(ctx context.Context, idle *footprint.Idle) (lag time.Duration, _ error) {
	program, ahead := r.Supervisor.Latest(), r.Course.Ahead
	var ages []time.Duration
	var results, unmarked []int
	look := func(ctx context.Context) {
		r.Prober.Look(ctx)
		idle.Add(r.Done.Look(ctx, false))
		shown, events := r.count()
		ages = append(ages, r.Clock.Since(program.Started)+r.Course.Ahead-ahead)
		results, unmarked = append(results, shown), append(unmarked, events)
	}
	look(ctx)
	rested, position := r.Clock.Now(), len(r.Profiler.LineFrom(0))
	horizon, err := r.Waiter.Settle(ctx, wait.Settling{Trials: []*ledger.Trial{r.faultless()}, Look: look})
	r.Profiler.LearnPeriodicJobs(position)
	r.Prober.Retention.Lasted = horizon.Skipped
	r.Profile.Process.Queries = r.Profile.Jobs.Server == "" && program.Process.Queried().After(rested) // a worker always polls
	last := len(ages) - 1
	late := max(idle.Late(r.Done.Exempt), slices.Index(results, results[last]))
	// Heartbeats stop only with their instance.
	if stopped := slices.Index(unmarked, unmarked[last]); stopped < last && program == r.Supervisor.Latest() {
		late = max(late, stopped)
	}
	if late > 0 {
		lag = ages[late]
	}
	return lag, err
}

// count returns the rows and events of the baseline run's messages, and the events that mention none.
func (r *running) count() (shown, unmarked int) {
	t := r.faultless()
	r.Ledger.With(func(*ledger.Records) {
		for _, m := range t.Messages {
			shown += len(m.Published) + r.Prober.Work().Shown[m.Number]
		}
		for _, n := range t.Unmarked {
			unmarked += n
		}
	})
	return shown, unmarked
}
