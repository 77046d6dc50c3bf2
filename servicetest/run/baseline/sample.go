package baseline

import (
	"context"
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// WarmUp sends a message without a fault, because the first message of an instance is not typical.
func (p *Profiler) WarmUp(ctx context.Context, w timing.Window) error {
	w.Hasty = true
	_, err := p.sample(ctx, 1, w)
	return err
}

// LargeSample returns the line of enough messages to show rare work.
func (p *Profiler) LargeSample(ctx context.Context, size int) (moment.Line, error) {
	w := timing.Armed(p.Profile)
	w.Hasty = true
	line, err := p.sample(ctx, size, w)
	if err != nil {
		return nil, err
	}
	p.learnTimers(ctx, line)
	return p.WithoutPeriodicJobs(units.Attribute(line, p.Profile.Habits)), nil
}

// sample adds messages to the baseline run and returns their line.
func (p *Profiler) sample(ctx context.Context, count int, w timing.Window) (line moment.Line, err error) {
	err = p.Feeder.Feed(ctx, p.Trial, count, w)
	if p.Trial.Stall != nil {
		p.Course.Stuck = true
	}
	p.Ledger.With(func(r *ledger.Records) {
		sub, known := r.Contact.Subscription, &p.Profile.Subscription
		known.Prefetch, known.AutoAck, known.Alone = sub.Prefetch, sub.Settled, sub.Alone
		known.Transient, known.Vanishes, known.Revocable = sub.Transient, sub.Vanishes, sub.Revocable
		known.Lease, known.Silence = sub.Lease, sub.Silence
		if p.GoesOn(err) && p.showsLags(count) {
			p.measureLags(r)
		}
		p.Profile.Process.Threads = r.Threads
		line = plan.Seamless(p.Trial.Line)
	})
	if p.Profile.Source.Jobs { // no ack ends the line, and a pool may log out much later
		line = trimEnd(line, func(m moment.Moment) bool { return m.Upkeep })
	}
	if err != nil {
		return line, err
	}
	p.Prober.CheckLogs(ctx, line)
	return line, p.Invariants.EndPeriod(ctx, p.Trial, false)
}

// trimEnd drops the moments at the end of a line that meet a condition.
func trimEnd(l moment.Line, drop func(moment.Moment) bool) moment.Line {
	for len(l) > 0 && drop(l[len(l)-1]) {
		l = l[:len(l)-1]
	}
	return l
}

func (p *Profiler) showsLags(count int) bool {
	if p.Profile.Source.Requests { // a relay's backlog is not a lag
		return count <= timing.Several
	}
	return !p.Profile.Source.Jobs
}

// measureLags notes how far the commits lag behind the work, and the work behind the acks.
func (p *Profiler) measureLags(r *ledger.Records) {
	messages := p.Trial.Messages
	firstSamples := len(messages) <= 1+timing.Several+1 && p.Course.Stage == history.Baseline // these wait for every commit
	if p.Profile.Source.Commits && firstSamples {
		if slices.ContainsFunc(messages, func(m *ledger.Message) bool { return m.Owed > 0 }) {
			p.Profile.Rhythm.Lags = true
		}
	}
	last := slices.MaxFunc(messages, func(a, b *ledger.Message) int { return a.Settled.Compare(b.Settled) })
	arrived := last.Deliveries > 0 || last.Call.Answered
	if arrived && ledger.Last(p.Trial).Owed == 0 {
		p.Profile.Lag = max(p.Profile.Lag, r.Moved.Sub(last.Settled), last.Away)
	}
}
