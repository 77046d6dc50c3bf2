package baseline

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/inplace/footprint"
	"github.com/mqlab/mqlab/labs/internal/inplace/state"
	"github.com/mqlab/mqlab/labs/internal/run/clock"
	"github.com/mqlab/mqlab/labs/internal/run/feed"
	"github.com/mqlab/mqlab/labs/internal/run/instance"
	"github.com/mqlab/mqlab/labs/internal/run/obstacle"
	"github.com/mqlab/mqlab/labs/internal/run/output"
	"github.com/mqlab/mqlab/labs/internal/run/read"
	"github.com/mqlab/mqlab/labs/internal/run/wait"
)

// Learner learns what a message leaves behind, once the program has settled.
type Learner struct {
	Scenario   *labs.Scenario
	Hide       output.Filter
	Setup      *history.Setup
	Profile    *history.Profile
	Course     *history.Course
	Clock      *clock.Clock
	Ledger     *ledger.Ledger
	Supervisor *instance.Supervisor
	Prober     *state.Prober
	Comparer   *state.Comparer
	Totals     *state.Totals
	Waiter     *wait.Waiter
	Feeder     *feed.Feeder
	Profiler   *Profiler

	trial *ledger.Trial    // the baseline run
	first *ledger.Instance // has shown the footprint; nil once a second instance has had its message
}

// Learn is Watch, and makes sure that a test without a probe has something to judge.
func (l *Learner) Learn(ctx context.Context) error {
	early := l.printed()
	err := l.Watch(ctx)
	if l.Setup.ComparesState() && l.Profiler.goesOn(err) { // a probe says itself what a finished message looks like
		l.Comparer.AddGaps(l.Hide.Failing(l.Scenario.Test, early, l.printed())...)
	}
	probed := !l.Setup.ComparesState() || len(l.Scenario.Test.MoreProbes) > 0
	if probed || l.Setup.Scout || !l.Profiler.goesOn(err) {
		return err
	}
	defer l.Prober.Look(ctx)
	return cmp.Or(l.RequireFinishedAttempt(), l.requireWork())
}

// printed returns the output of the baseline run so far.
func (l *Learner) printed() output.Run {
	return ledger.Read(l.Ledger, func(r *ledger.Records) output.Run {
		return output.RunOf(len(r.Trials[0].Messages), len(r.Instances), r.Trials[0].Output)
	})
}

// Watch settles the program, and learns the footprint and the totals from single messages.
func (l *Learner) Watch(ctx context.Context) error {
	l.trial = read.Trials(l.Ledger)[0]
	if l.trial.Stall != nil || l.Setup.Scout {
		return nil
	}
	defer l.Clock.ShortenPolls()()
	l.Comparer.FindQueue()
	b, err := l.watch(ctx)
	if !l.Profiler.goesOn(err) {
		return l.Profiler.explain(ctx, err)
	}
	b.Numbers, b.Settled = read.Numbers(l.trial.Messages), l.Comparer.Look(ctx, true)
	if b.Singles != nil {
		l.first = l.Supervisor.Latest()
		state.Learn(l.Comparer, l.Totals, l.Scenario, b, l.Profiler.opening)
	}
	l.Comparer.Look(ctx, false)
	l.Prober.Look(ctx)
	return ctx.Err()
}

// watch follows single messages and the settling program through the stores.
func (l *Learner) watch(ctx context.Context) (b footprint.Baseline, err error) {
	b = footprint.Baseline{Idle: new(footprint.Idle), Exempt: l.Comparer.Exempt, Hide: l.Hide.Value}
	b.Singles, err = l.singles(ctx)
	if !l.Profiler.goesOn(err) {
		return b, err
	}
	lag, err := l.settle(ctx, b.Idle)
	if err != nil || lag == 0 {
		return b, err
	}
	// From now on each wait includes the slow timer, so the program is measured again.
	l.Profile.Lag = max(l.Profile.Lag, lag)
	l.Clock.NoteSlowTimer()
	if err := l.Profiler.observeOne(ctx, timing.Armed(l.Profile)); err != nil {
		return b, err
	}
	l.Profiler.attribute()
	b.Singles, err = l.singles(ctx)
	return b, err
}

// singles follows two messages through the stores, one after the other. The result is nil if there is no store.
func (l *Learner) singles(ctx context.Context) (singles []footprint.Single, err error) {
	w := timing.Armed(l.Profile)
	w.Hasty = true
	if l.Comparer.Look(ctx, true).Partial() { // an older row of a large table shows only once it has changed
		err = l.Feeder.Feed(ctx, l.trial, 1, w)
		l.Comparer.Look(ctx, true)
	}
	for len(singles) < 2 && l.Profiler.goesOn(err) {
		if !l.Comparer.HasStores() {
			break
		}
		var single footprint.Single
		single, err = l.follow(ctx, w, singles != nil)
		singles = append(singles, single)
		if l.Comparer.Latest().Reveals(single.Looks[0]) { // the older rows would pass for this message's work
			singles = nil
		}
	}
	l.Course.Stuck = l.trial.Stall != nil
	return singles, err
}

func (l *Learner) follow(ctx context.Context, w timing.Window, eachChange bool) (footprint.Single, error) {
	single := &footprint.Single{Looks: []footprint.Snapshot{l.Comparer.Latest()}}
	l.Feeder.AfterSeeds(func() { single.Seeded = l.Comparer.Look(ctx, true) })
	if eachChange {
		l.Comparer.Follow(single)
	}
	err := cmp.Or(l.Feeder.Feed(ctx, l.trial, 1, w), l.Profiler.refused())
	l.Feeder.AfterSeeds(nil)
	l.Comparer.Follow(nil)
	after := l.Comparer.Look(ctx, true)
	single.Number, single.Looks = read.Last(l.trial).Number, append(single.Looks, after)
	return *single, err
}

// settle returns a bound for the period of the slowest timer that has still worked on the messages, or 0.
func (l *Learner) settle(ctx context.Context, idle *footprint.Idle) (lag time.Duration, _ error) {
	program, ahead := l.Supervisor.Latest(), l.Course.Ahead
	var ages []time.Duration
	var results, unmarked []int
	look := func(ctx context.Context) {
		l.Prober.Look(ctx)
		idle.Add(l.Comparer.Look(ctx, false))
		shown, events := l.count()
		ages = append(ages, l.Clock.Since(program.Started)+l.Course.Ahead-ahead)
		results, unmarked = append(results, shown), append(unmarked, events)
	}
	look(ctx)
	rested, position := l.Clock.Now(), len(l.Profiler.lineFrom(0))
	horizon, err := l.Waiter.Settle(ctx, wait.Settling{Trials: []*ledger.Trial{l.trial}, Look: look})
	l.Profiler.learnPeriodicJobs(position)
	l.Comparer.Outlived(horizon.Skipped)
	l.Profile.Process.Queries = l.Profile.Jobs.Server == "" && program.Process.Queried().After(rested) // a worker always polls
	last := len(ages) - 1
	late := max(idle.Late(l.Comparer.Exempt), slices.Index(results, results[last]))
	// Heartbeats stop only with their instance.
	if stopped := slices.Index(unmarked, unmarked[last]); stopped < last && program == l.Supervisor.Latest() {
		late = max(late, stopped)
	}
	if late > 0 {
		lag = ages[late]
	}
	return lag, err
}

// count returns the rows and events of the baseline run's messages, and the events that mention none.
func (l *Learner) count() (shown, unmarked int) {
	l.Ledger.With(func(*ledger.Records) {
		for _, m := range l.trial.Messages {
			shown += len(m.Published) + l.Prober.Work().Shown[m.Number]
		}
		for _, n := range l.trial.Unmarked {
			unmarked += n
		}
	})
	return shown, unmarked
}

// RequireFinishedAttempt keeps the remains of a failed attempt, such as a marker, from becoming the only measure of the work.
func (l *Learner) RequireFinishedAttempt() error {
	if read.Any(l.Ledger, read.Trials(l.Ledger)[0].Messages, func(m *ledger.Message) bool { return !m.Aborted() }) {
		return nil
	}
	return obstacle.Errorf("every message was rejected or redelivered after the program had begun to write, so its work may be unfinished; " +
		"check --message and the program's errors, or add a --probe that lists the finished work")
}

// requireWork makes sure that a test without a probe has something to judge. If the stores show nothing, the
// program's events are its work.
func (l *Learner) requireWork() error {
	if l.Comparer.HasRows() || l.Totals.Any() {
		return nil
	}
	if gaps := slices.Concat(l.Comparer.Account().Gaps, l.Totals.Uneven()); len(gaps) > 0 {
		return obstacle.Errorf("mqlab cannot compare %s: %s; add a --probe that lists the finished work", gaps[0].Place, gaps[0].Why)
	}
	why := "mqlab has found no work of the program in a database, in a file or among its events"
	events := read.Locked(l.Ledger, func() []history.Publication { return l.trial.Messages[0].Published })
	switch {
	case !l.Profile.Traced():
		why = "mqlab does not see where the program keeps its work: " + l.Profile.Process.Untraced
	case slices.ContainsFunc(events, func(p history.Publication) bool { return !p.Contains }):
		l.Prober.CountEvents()
		return nil
	case len(events) > 0: // so does a program that dead-letters them all
		return obstacle.Errorf("the program only passes its messages on to %s; if that is its work, add --probe sent", events[0].To)
	}
	return obstacle.Errorf("%s; check --message and --ignore, or add a --probe that lists the finished work", why)
}
