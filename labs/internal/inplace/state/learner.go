package state

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/operation"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/inplace/footprint"
	"github.com/mqlab/mqlab/labs/internal/run"
	"github.com/mqlab/mqlab/labs/internal/run/obstacle"
	"github.com/mqlab/mqlab/labs/internal/run/output"
	"github.com/mqlab/mqlab/labs/internal/run/read"
	"github.com/mqlab/mqlab/labs/internal/run/wait"
	"github.com/mqlab/mqlab/labs/internal/store"
)

// Footprint is the run.Footprint. It learns what a message leaves behind, once the program has settled.
type Footprint struct {
	*Comparer
	Totals *Totals

	trial   *ledger.Trial    // the baseline run
	opening footprint.Single // its first message
	first   *ledger.Instance // has shown the footprint; nil once a second instance has had its message
}

// New returns a footprint that knows nothing yet.
func New(p *run.Parts) *Footprint {
	isState := func(p labs.Probe) bool { return p.Kind == labs.ProbeState }
	c := &Comparer{Parts: p, Reader: newReader(p.Scenario, p.Probes), Counts: slices.ContainsFunc(p.Probes, isState), stages: map[int]stage{}}
	return &Footprint{Comparer: c, Totals: &Totals{Parts: p, Comparer: c}}
}

// Stores returns the stores that the footprint reads. The caller must close them.
func (l *Footprint) Stores() *store.Stores { return l.Reader.stores }

// Note takes a change that the program is about to make.
func (l *Footprint) Note(ctx context.Context, m moment.Moment, data []byte, ops []operation.Operation, working bool) {
	l.Reader.Note(ctx, m, data, ops, working)
}

// FollowFirst looks at the stores before each change for the very first message. send returns that message's number, or ""
// if it has failed.
func (l *Footprint) FollowFirst(ctx context.Context, send func() (number string)) {
	l.opening = footprint.Single{}
	l.Follow(&l.opening)
	number := send()
	l.Follow(nil)
	if number != "" {
		l.opening.Number, l.opening.Looks = number, append(l.opening.Looks, l.Look(ctx, true))
	}
}

// Learn is Watch, and makes sure that a test without a probe has something to judge.
func (l *Footprint) Learn(ctx context.Context) error {
	early := l.printed()
	err := l.Watch(ctx)
	if l.Setup.ComparesState() && l.Profiler.GoesOn(err) { // a probe says itself what a finished message looks like
		l.AddGaps(output.Failing(l.Hide.Text, l.Test, early, l.printed())...)
	}
	probed := !l.Setup.ComparesState() || len(l.Scenario.Test.MoreProbes) > 0
	if probed || l.Setup.Scout || !l.Profiler.GoesOn(err) {
		return err
	}
	defer l.Prober.Look(ctx)
	return cmp.Or(l.Profiler.RequireFinishedAttempt(), l.requireWork())
}

// printed returns the output of the baseline run so far.
func (l *Footprint) printed() output.Run {
	return ledger.Read(l.Ledger, func(r *ledger.Records) output.Run {
		return output.RunOf(len(r.Trials[0].Messages), len(r.Instances), r.Trials[0].Output)
	})
}

// Watch settles the program, and learns the footprint and the totals from single messages.
func (l *Footprint) Watch(ctx context.Context) error {
	l.trial = read.Trials(l.Ledger)[0]
	if l.trial.Stall != nil || l.Setup.Scout {
		return nil
	}
	defer l.Clock.ShortenPolls()()
	l.FindQueue()
	b, err := l.watch(ctx)
	if !l.Profiler.GoesOn(err) {
		return l.Profiler.Explain(ctx, err)
	}
	b.Numbers, b.Settled = read.Numbers(l.trial.Messages), l.Look(ctx, true)
	if b.Singles != nil {
		l.first = l.Supervisor.Latest()
		l.learn(b)
	}
	l.Look(ctx, false)
	l.Prober.Look(ctx)
	return ctx.Err()
}

// watch follows single messages and the settling program through the stores.
func (l *Footprint) watch(ctx context.Context) (b footprint.Baseline, err error) {
	b = footprint.Baseline{Idle: new(footprint.Idle), Exempt: l.Exempt, Hide: l.Hide.Value}
	b.Singles, err = l.singles(ctx)
	if !l.Profiler.GoesOn(err) {
		return b, err
	}
	lag, err := l.settle(ctx, b.Idle)
	if err != nil || lag == 0 {
		return b, err
	}
	// From now on each wait includes the slow timer, so the program is measured again.
	l.Profile.Lag = max(l.Profile.Lag, lag)
	l.Clock.NoteSlowTimer()
	if err := l.Profiler.ObserveOne(ctx, timing.Armed(l.Profile)); err != nil {
		return b, err
	}
	l.Profiler.Attribute()
	b.Singles, err = l.singles(ctx)
	return b, err
}

// singles follows two messages through the stores, one after the other. The result is nil if there is no store.
func (l *Footprint) singles(ctx context.Context) (singles []footprint.Single, err error) {
	w := timing.Armed(l.Profile)
	w.Hasty = true
	if l.Look(ctx, true).Partial() { // an older row of a large table shows only once it has changed
		err = l.Feeder.Feed(ctx, l.trial, 1, w)
		l.Look(ctx, true)
	}
	for len(singles) < 2 && l.Profiler.GoesOn(err) {
		if !l.HasStores() {
			break
		}
		var single footprint.Single
		single, err = l.follow(ctx, w, singles != nil)
		singles = append(singles, single)
		if l.Latest().Reveals(single.Looks[0]) { // the older rows would pass for this message's work
			singles = nil
		}
	}
	l.Course.Stuck = l.trial.Stall != nil
	return singles, err
}

func (l *Footprint) follow(ctx context.Context, w timing.Window, eachChange bool) (footprint.Single, error) {
	single := &footprint.Single{Looks: []footprint.Snapshot{l.Latest()}}
	l.Feeder.AfterSeeds(func() { single.Seeded = l.Look(ctx, true) })
	if eachChange {
		l.Follow(single)
	}
	err := cmp.Or(l.Feeder.Feed(ctx, l.trial, 1, w), l.Profiler.Refused())
	l.Feeder.AfterSeeds(nil)
	l.Follow(nil)
	after := l.Look(ctx, true)
	single.Number, single.Looks = read.Last(l.trial).Number, append(single.Looks, after)
	return *single, err
}

// settle returns a bound for the period of the slowest timer that has still worked on the messages, or 0.
func (l *Footprint) settle(ctx context.Context, idle *footprint.Idle) (lag time.Duration, _ error) {
	program, ahead := l.Supervisor.Latest(), l.Course.Ahead
	var ages []time.Duration
	var results, unmarked []int
	look := func(ctx context.Context) {
		l.Prober.Look(ctx)
		idle.Add(l.Look(ctx, false))
		shown, events := l.count()
		ages = append(ages, l.Clock.Since(program.Started)+l.Course.Ahead-ahead)
		results, unmarked = append(results, shown), append(unmarked, events)
	}
	look(ctx)
	rested, position := l.Clock.Now(), len(l.Profiler.LineFrom(0))
	horizon, err := l.Waiter.Settle(ctx, wait.Settling{Trials: []*ledger.Trial{l.trial}, Look: look})
	l.Profiler.LearnPeriodicJobs(position)
	l.Prober.Retention.Lasted = horizon.Skipped
	l.Profile.Process.Queries = l.Profile.Jobs.Server == "" && program.Process.Queried().After(rested) // a worker always polls
	last := len(ages) - 1
	late := max(idle.Late(l.Exempt), slices.Index(results, results[last]))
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
func (l *Footprint) count() (shown, unmarked int) {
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

// requireWork makes sure that a test without a probe has something to judge. If the stores show nothing, the
// program's events are its work.
func (l *Footprint) requireWork() error {
	if l.HasRows() || l.Totals.Any() {
		return nil
	}
	if gaps := slices.Concat(l.Account().Gaps, l.Totals.Uneven()); len(gaps) > 0 {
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
