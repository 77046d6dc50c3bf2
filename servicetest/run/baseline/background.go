package baseline

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/run/loop"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Background is what the program does without a message.
type Background struct {
	Line     moment.Line // of all watches
	Awaited  []string    // the kinds for which a watch has waited
	Periodic periodicJobs
}

// learnPolls watches the idle program if anonymous units have followed the end of a message. The program must have
// come to rest after the lines of the profile.
func (p *Profiler) learnPolls(ctx context.Context) {
	polls := units.Anonymous(p.Profile.One)
	for _, m := range p.Profile.One {
		if findsMessage(m) { // the same request finds nothing at other times
			m.Unchanged = true
			polls = append(polls, m)
		}
	}
	p.watch(ctx, slices.DeleteFunc(polls, func(m moment.Moment) bool { return !m.Late }), timing.IdleWatch(p.Profile))
}

func findsMessage(m moment.Moment) bool { return m.Fetched != nil && m.About == nil }

// pollInterval returns the longest time between two of the polls that pick up a message after its ack, or 0. The delay
// of one message does not show that time, because the message may have come just before a poll.
func pollInterval(l moment.Line) (longest time.Duration) {
	latest := map[string]time.Time{}
	for _, m := range l {
		kind := units.Kind(m)
		if previous, known := latest[kind]; known {
			longest, latest[kind] = max(longest, m.Time.Sub(previous)), m.Time
		} else if m.Late && findsMessage(m) {
			latest[kind] = m.Time
		}
	}
	return longest
}

// learnTimers is learnPolls for the anonymous units of a line that not every message has. They come from a slow
// timer, or are rare work such as a snapshot.
func (p *Profiler) learnTimers(ctx context.Context, l moment.Line) {
	inOne, inBatch := units.Count(p.Profile.One), units.Count(p.Profile.Many)
	irregular := slices.DeleteFunc(units.Anonymous(l), func(m moment.Moment) bool {
		if !writes(m) || m.Encrypted > 0 {
			return true
		}
		return inOne[units.Kind(m)] > 0 && inBatch[units.Kind(m)] >= timing.Several
	})
	latest := p.Supervisor.Latest()
	age := ledger.Locked(p.Ledger, func() time.Duration { return p.Clock.Since(latest.Started) + latest.Nudged })
	p.watch(ctx, irregular, timing.TimerWatch(age))
}

func writes(m moment.Moment) bool { return !m.Reads && !m.Unchanged }

// watch waits until some moments have turned out to be habits. It waits only once for each kind.
func (p *Profiler) watch(ctx context.Context, doubts moment.Line, limit time.Duration) {
	b := &p.Background
	doubts = slices.DeleteFunc(p.withoutState(doubts), func(m moment.Moment) bool { return slices.Contains(b.Awaited, units.Kind(m)) })
	b.Awaited = slices.AppendSeq(slices.Clip(b.Awaited), maps.Keys(units.Count(doubts)))
	seen := len(p.LineFrom(0))
	learn := func(more moment.Line) {
		b.Line, seen = append(slices.Clip(b.Line), more...), seen+len(more)
		p.Profile.Habits = units.Habits(p.withoutState(b.Line))
		doubts = slices.DeleteFunc(doubts, units.Habitual(p.Profile.Habits))
	}
	learn(nil)
	update := func(context.Context, loop.State) error {
		mayLackAnswer := func(m moment.Moment) bool { return p.Clock.Since(m.Time) < timing.NextStep }
		if more := slices.DeleteFunc(p.LineFrom(seen), mayLackAnswer); len(more) > 0 {
			learn(more)
		}
		return nil
	}
	next := func(now loop.State) loop.Action {
		switch {
		case len(doubts) == 0:
			return loop.Stop()
		case p.Course.Stage == history.Baseline:
			return loop.Sleep()
		case now.Nudged < limit:
			return loop.Hurry(clock.NextTimer, timing.Promptly)
		case !now.Clock.InStep:
			return loop.Sleep()
		case now.Passed >= limit:
			return loop.Stop()
		}
		return loop.Hurry(clock.Shortcut, timing.Hurry).After(timing.HurryEvery) // for a timer that reads the time of day
	}
	// The next wait reports an ended context.
	_, _ = p.Loop.Run(ctx, loop.Goal{Why: "the polls of the idle program", Limit: limit, Update: update, Next: next})
}

// LineFrom returns the moments of the current trial since a position.
func (p *Profiler) LineFrom(position int) moment.Line {
	return ledger.Read(p.Ledger, func(r *ledger.Records) moment.Line { return slices.Clone(r.Current.Line[position:]) })
}

// Attribute marks the background in the lines of the profile.
func (p *Profiler) Attribute() {
	p.Profile.One = p.Attributed(p.Profile.One)
	p.Profile.Many = p.WithoutPeriodicJobs(units.Attribute(p.Profile.Many, p.Profile.Habits))
	if p.Profile.Source.Jobs {
		p.Profile.Lag = plan.AfterTheWork(p.Profile)
	}
}

// Attributed marks the background in the line of a single message.
func (p *Profiler) Attributed(one moment.Line) moment.Line {
	return units.Order(p.Background.Periodic.mark(units.Attribute(one, p.Profile.Habits), 1))
}

// WithoutPeriodicJobs marks the periodic jobs of a line as background.
func (p *Profiler) WithoutPeriodicJobs(l moment.Line) moment.Line {
	return p.Background.Periodic.mark(l, 0)
}

// LearnPeriodicJobs takes the moments since a position, in which the program has had no message.
func (p *Profiler) LearnPeriodicJobs(position int) {
	p.Background.Periodic = periodicJobsIn(p.LineFrom(position), p.Profile.Bookkeeping)
}

// withoutState drops the changes to files that somebody reads. A crash can tear such a file, so it is never
// a part of the background.
func (p *Profiler) withoutState(l moment.Line) moment.Line {
	return ledger.Read(p.Ledger, func(r *ledger.Records) moment.Line {
		return slices.DeleteFunc(slices.Clone(l), func(m moment.Moment) bool {
			if m.Verb == moment.Send {
				return false
			}
			return m.Commits() || r.Matters(m.Target)
		})
	})
}
