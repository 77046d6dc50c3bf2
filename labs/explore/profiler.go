package explore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/footprint"
)

// profiler lets the program work without a fault, and measures its profile.
type profiler struct {
	*shared
	supervisor *supervisor
	prober     *prober
	waiter     *waiter
	injector   *injector
	idler      *idler
	trial      *ledger.Trial    // the baseline run
	opening    footprint.Single // its first message
}

// baseline starts the program, and measures its first messages.
func (p *profiler) baseline(ctx context.Context) error {
	p.progress(Progress{Phase: Baseline})
	p.ledger.With(func(r *ledger.Records) { p.trial = r.Trials[0] })
	if err := p.supervisor.firstStart(ctx, p.waiter.patience); err != nil {
		return err
	}
	subscribed, learned := p.clock.Now(), p.supervisor.launcher.Learned()
	if err := cmp.Or(p.describeSource(ctx), p.prober.lookEarly(ctx)); err != nil {
		return err
	}
	w, err := p.mode.meet(ctx, p, timing.Baseline(p.profile, p.waiter.patience))
	if err == nil && p.trial.Stall == nil {
		err = p.observe(ctx, w)
	}
	// mqlab has broken a connection to a second broker, or a service has missed its broker.
	if p.supervisor.launcher.Learned() > learned || errors.Is(err, errRequest) && p.supervisor.guess() {
		return p.startOver(ctx)
	}
	if errors.Is(err, errRequest) {
		return p.withLastError(ctx, err)
	}
	if err != nil || p.trial.Stall != nil {
		return err
	}
	if p.profile.Source.DetachedAcks {
		p.profile.Rhythm = plan.RhythmOf(p.profile, p.prober.state().Uncommitted)
	}
	program := p.supervisor.program.Process
	p.profile.Process.Graceful = program.Handles(p.ledger.StopSignal)
	p.profile.Process.Forks = program.Forked(subscribed)
	p.idler.learnPolls(ctx)
	p.idler.attribute()
	return nil
}

// describeSource notes how the program has set up its queue or its partitions.
func (p *profiler) describeSource(ctx context.Context) (err error) {
	if cursor, ok := p.source.(sources.Cursor); ok {
		p.profile.Rhythm.FromLatest = cursor.FromLatest()
		used, all := cursor.Partitions()
		p.profile.Subscription.Partitions, p.profile.Subscription.Unread = used, all-used
	}
	if source, ok := p.source.(sources.Queue); ok {
		_, err = p.source.Pending(ctx)
		q, sub := source.Queue(), &p.profile.Subscription
		if sub.NoTimeout = q.NoTimeout; q.DefaultLimit && !q.Forwards {
			sub.DropsAfter = brokers.DefaultDeliveryLimit
		}
	}
	return err
}

var errRequest = errors.New("a request has failed without any fault")

// withLastError adds the program's last telling output to the error of a failed request.
func (p *profiler) withLastError(ctx context.Context, err error) error {
	if stopped := p.supervisor.stop(ctx); stopped != nil { // the output is complete only now
		return stopped
	}
	all := ledger.Read(p.ledger, func(r *ledger.Records) []string {
		return p.errorsOf(r.Instances[max(0, len(r.Instances)-timing.RecentStarts):])
	})
	if all != nil {
		return obstacle("%w; the program's last error: %s", err, all[len(all)-1])
	}
	return history.Obstacle{Err: err}
}

func (p *profiler) startOver(ctx context.Context) error {
	p.supervisor.program.Process.Kill()
	err := p.supervisor.reap(ctx)
	p.ledger.With((*ledger.Records).Forget)
	p.course.Stuck = false
	if err != nil {
		return err
	}
	return p.baseline(ctx)
}

// lookAgain looks for messages of the baseline run that the probes have not shown.
func (p *profiler) lookAgain(ctx context.Context) (err error) {
	if p.prober.err() != nil {
		if err := p.prober.lookStopped(ctx); err != nil {
			return err
		}
	}
	if !p.prober.done(p.trial) {
		p.profile.Guesses.Deferred = true
		_, err = p.injector.lastLook(ctx, []*ledger.Trial{p.trial})
	}
	return err
}

// open sends the first message alone, and follows it through the stores. A burst could damage the data, and that
// damage would then pass for the usual work.
func (p *profiler) open(ctx context.Context, w timing.Window) (moment.Line, error) {
	auditor, lag := p.prober.auditor, p.profile.Lag
	p.opening = footprint.Single{}
	auditor.reader.following.Store(&p.opening)
	line, err := p.sample(ctx, 1, timing.Batch(p.profile, w))
	auditor.reader.following.Store(nil)
	p.profile.Lag = lag // the looks have slowed this message down
	if err != nil || p.trial.Stall != nil {
		return line, err
	}
	after := auditor.look(ctx, true)
	p.opening.Number, p.opening.Looks = p.trial.Messages[len(p.trial.Messages)-1].Number, append(p.opening.Looks, after)
	return line, p.refused()
}

// observe records the lines for several messages and for a single message. The single message
// follows at once, so that it has to wait for a whole period of a polling worker.
func (p *profiler) observe(ctx context.Context, w timing.Window) (err error) {
	p.profile.Many, err = p.sample(ctx, timing.Several, timing.Batch(p.profile, w))
	if err = cmp.Or(err, p.refused()); err != nil || p.trial.Stall != nil {
		return err
	}
	if !p.prober.done(p.trial) {
		w.Missing = w.Complete // waiting once is enough
	}
	return p.observeOne(ctx, w)
}

func (p *profiler) observeOne(ctx context.Context, w timing.Window) (err error) {
	p.profile.One, err = p.sample(ctx, 1, w)
	p.mode.measureOne(p)
	return cmp.Or(err, p.refused())
}

// refused returns an error if a request of the latest sample has failed.
func (p *profiler) refused() error {
	if why := p.injector.feeder.refusal(p.trial); why != "" {
		return fmt.Errorf("%w: %s", errRequest, why)
	}
	return nil
}

// observeAgain records the lines of an instance that has recovered, like the instances that the
// search will crash. By now the program has created its files, and a slow outbox has shown itself.
func (p *profiler) observeAgain(ctx context.Context) error {
	if p.course.Stuck || p.injector.filtered {
		return nil
	}
	w := timing.Armed(p.profile)
	if p.addEvents() {
		w.Missing = p.waiter.patience
	} else if p.prober.done(p.trial) { // work that comes later than at first must still be a part of the line
		w.Missing = max(w.Missing, timing.Baseline(p.profile, p.waiter.patience).Missing)
	}
	if err := p.warmUp(ctx, w); err != nil || p.course.Stuck {
		return err
	}
	w.Least = 0 // the lines must show the real pauses
	err := p.mode.observeAgain(ctx, p, w)
	if errors.Is(err, errRequest) {
		return p.withLastError(ctx, err)
	}
	if err == nil && !p.course.Stuck {
		p.idler.learnTimers(ctx, slices.Concat(p.profile.One, p.profile.Many))
		p.idler.learnPolls(ctx)
	}
	p.idler.attribute()
	return err
}

// warmUp sends a message without a fault, because the first message of an instance is not typical.
func (p *profiler) warmUp(ctx context.Context, w timing.Window) error {
	w.Hasty = true
	_, err := p.sample(ctx, 1, w)
	return err
}

// sample adds messages to the baseline run and returns their line.
func (p *profiler) sample(ctx context.Context, count int, w timing.Window) (line moment.Line, err error) {
	err = p.injector.feeder.feed(ctx, p.trial, count, w)
	p.course.Stuck = p.course.Stuck || p.trial.Stall != nil
	p.ledger.With(func(r *ledger.Records) {
		sub, known := r.Contact.Subscription, &p.profile.Subscription
		known.Prefetch, known.AutoAck, known.Alone = sub.Prefetch, sub.Settled, sub.Alone
		known.Transient, known.Vanishes, known.Revocable = sub.Transient, sub.Vanishes, sub.Revocable
		known.Lease, known.Silence = sub.Lease, sub.Silence
		if err == nil && p.trial.Stall == nil {
			p.mode.measure(p, r, count)
		}
		p.profile.Process.Threads = r.Threads
		line = plan.Seamless(p.trial.Line)
	})
	if err == nil {
		err = p.injector.books.close(ctx, p.trial, false)
	}
	return line, err
}

// measureLags notes how far the commits lag behind the work, and the work behind the acks.
func (p *profiler) measureLags(r *ledger.Records) {
	messages := p.trial.Messages
	firstSamples := len(messages) <= 1+timing.Several+1 // these wait for every commit
	unacknowledged := slices.ContainsFunc(messages, func(m *ledger.Message) bool { return m.Owed > 0 })
	if p.profile.Source.Commits && firstSamples && unacknowledged {
		p.profile.Rhythm.Lags = true
	}
	last := slices.MaxFunc(messages, func(a, b *ledger.Message) int { return a.Settled.Compare(b.Settled) })
	if (last.Deliveries > 0 || last.Call.Answered) && messages[len(messages)-1].Owed == 0 {
		p.profile.Lag = max(p.profile.Lag, r.Moved.Sub(last.Settled), last.Away)
	}
}
