// Package baseline learns how the program works without a fault. The Profiler records its path and its pace, and the
// LineFinder the source lines of the path.
package baseline

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/progress"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/run/done"
	"github.com/mqlab/mqlab/servicetest/run/feed"
	"github.com/mqlab/mqlab/servicetest/run/instance"
	"github.com/mqlab/mqlab/servicetest/run/loop"
	"github.com/mqlab/mqlab/servicetest/run/output"
	"github.com/mqlab/mqlab/servicetest/run/probes"
	"github.com/mqlab/mqlab/servicetest/run/wait"
	"github.com/mqlab/mqlab/servicetest/sources"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Profiler measures the profile of the program.
type Profiler struct {
	Patience   time.Duration
	Hide       output.Filter
	Profile    *history.Profile
	Course     *history.Course
	Progress   *progress.Reporter
	Clock      *clock.Clock
	Loop       *loop.Loop
	Ledger     *ledger.Ledger
	Source     sources.Source
	Supervisor *instance.Supervisor
	Prober     *probes.Prober
	Done       *done.Tracker
	Invariants *probes.Invariants
	Waiter     *wait.Waiter
	Feeder     *feed.Feeder
	Trial      *ledger.Trial // the baseline run
	Background Background

	single bool // see RunSingle
}

// Run starts the program, and measures its first messages.
func (p *Profiler) Run(ctx context.Context) error {
	defer p.explainWaits()()
	if err := p.Supervisor.FirstStart(ctx, p.Patience); err != nil {
		return err
	}
	subscribed, learned := p.Clock.Now(), p.Supervisor.LearnedPorts()
	if err := cmp.Or(p.describeSource(ctx), p.Prober.CheckEarly(ctx)); err != nil {
		return err
	}
	err := p.observeFirst(ctx)
	switch {
	case p.Supervisor.LearnedPorts() > learned: // mqlab has broken a connection to a second broker
		return p.startOver(ctx)
	case errors.Is(err, errRequest) && p.Supervisor.GuessPorts(): // a service has missed its broker
		return p.startOver(ctx)
	case !p.GoesOn(err):
		return p.Explain(ctx, err)
	}
	if p.Profile.Source.DetachedAcks {
		p.Profile.Rhythm = plan.RhythmOf(p.Profile, p.Prober.State().Uncommitted)
	}
	program := p.Supervisor.Latest().Process
	p.Profile.Process.Graceful = program.Handles(p.Ledger.StopSignal)
	p.Profile.Process.Forks = program.Forked(subscribed)
	p.learnPolls(ctx)
	if !p.Profile.Source.Jobs {
		p.Profile.Lag = max(p.Profile.Lag, pollInterval(p.LineFrom(0)))
	}
	p.Attribute()
	return nil
}

// GoesOn reports whether the latest step has worked.
func (p *Profiler) GoesOn(err error) bool { return err == nil && p.Trial.Stall == nil }

// describeSource notes how the program has set up its queue or its partitions.
func (p *Profiler) describeSource(ctx context.Context) (err error) {
	if cursor, ok := p.Source.(sources.Cursor); ok {
		p.Profile.Rhythm.FromLatest = cursor.FromLatest()
		used, all := cursor.Partitions()
		p.Profile.Subscription.Partitions, p.Profile.Subscription.Unread = used, all-used
	}
	if source, ok := p.Source.(sources.Queue); ok {
		_, err = p.Source.Pending(ctx)
		q, sub := source.Queue(), &p.Profile.Subscription
		sub.NoTimeout, sub.Attempts = q.NoTimeout, q.Attempts
		if q.DefaultLimit && !q.Forwards {
			sub.DropsAfter = brokers.DefaultDeliveryLimit
		}
	}
	return err
}

var errRequest = errors.New("a request has failed without any fault")

// Explain adds the program's last telling output to the error of a failed request.
func (p *Profiler) Explain(ctx context.Context, err error) error {
	if !errors.Is(err, errRequest) {
		return err
	}
	if stopped := p.Supervisor.Stop(ctx); stopped != nil { // the output is complete only now
		return stopped
	}
	all := ledger.Read(p.Ledger, func(r *ledger.Records) []string {
		return p.Hide.Errors(r.Instances[max(0, len(r.Instances)-timing.RecentStarts):])
	})
	if all != nil {
		return history.Obstaclef("%w; the program's last error: %s", err, all[len(all)-1])
	}
	return history.Obstacle{Err: err}
}

func (p *Profiler) startOver(ctx context.Context) error {
	p.Supervisor.Latest().Process.Kill()
	err := p.Supervisor.Reap(ctx)
	p.Ledger.With((*ledger.Records).Forget)
	p.Course.Stuck = false
	if err != nil {
		return err
	}
	return p.Run(ctx)
}

// meet sends what must precede the first batch, and returns the window for that batch.
func (p *Profiler) meet(ctx context.Context, w timing.Window) (timing.Window, error) {
	brief := w
	brief.Missing = w.Complete
	if p.Profile.Source.Jobs {
		return brief, p.meetQueue(ctx, w) // the first job has shown how long a job takes
	}
	line, err := p.open(ctx, brief) // the batch waits for late work
	if i := slices.IndexFunc(line, moment.Moment.Works); i > 0 {
		p.Profile.Cold = line[i].Time.Sub(line[0].Time)
	}
	return w, err
}

// meetQueue sends the first job, which shows the queue's server. Then it watches the resting worker,
// whose polls are no part of a job.
func (p *Profiler) meetQueue(ctx context.Context, w timing.Window) (err error) {
	p.Waiter.Quiet(ctx, p.Patience, timing.FirstQuiet)
	p.Profile.One, err = p.open(ctx, w)
	if !p.GoesOn(err) {
		return err
	}
	p.Profile.One = trimEnd(p.Profile.One, isIncidental) // polls and acks cannot be told apart yet
	p.Ledger.With((*ledger.Records).WatchWorker)
	if _, err = p.Feeder.Await(ctx, timing.Window{Watch: true}, p.Trial); err != nil {
		return err
	}
	if ledger.Read(p.Ledger, (*ledger.Records).FollowUnnumbered) {
		p.Profile.Jobs.Unnumbered = true
		return p.meetQueue(ctx, w)
	}
	return nil
}

func isIncidental(m moment.Moment) bool { return m.Chore || m.Upkeep }

// open sends the first message alone. A burst could damage the data, and that damage
// would then pass for the usual work.
func (p *Profiler) open(ctx context.Context, w timing.Window) (line moment.Line, err error) {
	lag := p.Profile.Lag
	line, err = p.sample(ctx, 1, timing.Batch(p.Profile, w))
	p.Profile.Lag = lag // a cold start has slowed this message down
	if !p.GoesOn(err) {
		return line, err
	}
	p.Done.Look(ctx, true)
	return line, cmp.Or(p.Refused(), requireEffect(line))
}

// observe records the lines for several messages and for a single message. The single message
// follows at once, so that it has to wait for a whole period of a polling worker.
func (p *Profiler) observe(ctx context.Context, w timing.Window) (err error) {
	p.Profile.Many, err = p.sample(ctx, timing.Several, timing.Batch(p.Profile, w))
	if err = cmp.Or(err, p.Refused()); !p.GoesOn(err) {
		return err
	}
	if !p.Prober.Done(p.Trial) {
		w.Missing = w.Complete // waiting once is enough
	}
	return p.ObserveOne(ctx, w)
}

// ObserveOne records the line of a single message.
func (p *Profiler) ObserveOne(ctx context.Context, w timing.Window) (err error) {
	p.Profile.One, err = p.sample(ctx, 1, w)
	if p.Profile.Source.Jobs {
		jobs := &p.Profile.Jobs
		jobs.Probed = p.Prober.Reads(jobs.Server, "") || p.Done.WorksOn(jobs.Server)
		p.Profile.Lag = plan.AfterTheWork(p.Profile)
		p.Ledger.With(func(r *ledger.Records) { jobs.Fetch = slices.Clone(r.Queue.Fetch) })
	}
	return cmp.Or(err, p.Refused())
}

// Refused returns an error if a request of the latest sample has failed.
func (p *Profiler) Refused() error {
	if why := p.Feeder.Refusal(p.Trial); why != "" {
		return fmt.Errorf("%w: %s", errRequest, why)
	}
	return nil
}
