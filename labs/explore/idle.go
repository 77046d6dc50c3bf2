package explore

import (
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/units"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// idler learns what the program does without a message.
type idler struct {
	*shared
	nudger  *nudger
	line    moment.Line     // of all watches
	awaited map[string]bool // the kinds for which a watch has waited
}

// learnPolls watches the idle program if anonymous units have followed the end of a message. The program must have
// come to rest after the lines of the profile.
func (d *idler) learnPolls(ctx context.Context) {
	polls := units.Anonymous(d.profile.One)
	for _, m := range d.profile.One {
		if m.Fetched != nil && m.About == nil { // the same request finds nothing at other times
			m.Unchanged = true
			polls = append(polls, m)
		}
	}
	polls = slices.DeleteFunc(polls, func(m moment.Moment) bool { return !m.Late || d.awaited[units.Kind(m)] })
	d.watch(ctx, polls, timing.IdleWatch(d.profile))
}

// learnTimers is learnPolls for the anonymous units of a line that not every message has. They come from a slow
// timer, or are rare work such as a snapshot.
func (d *idler) learnTimers(ctx context.Context, l moment.Line) {
	inOne, inBatch := units.Count(d.profile.One), units.Count(d.profile.Many)
	irregular := slices.DeleteFunc(units.Anonymous(l), func(m moment.Moment) bool {
		kind := units.Kind(m)
		return d.awaited[kind] || m.Reads || m.Unchanged || m.Encrypted > 0 || inOne[kind] > 0 && inBatch[kind] >= timing.Several
	})
	age := ledger.Read(d.ledger, func(r *ledger.Records) time.Duration { return d.since(r.Latest().Started) + r.Latest().Nudged })
	d.watch(ctx, irregular, timing.TimerWatch(age))
}

// watch waits until some moments have turned out to be habits.
func (d *idler) watch(ctx context.Context, doubts moment.Line, limit time.Duration) {
	p, doubts := d.profile, d.withoutState(doubts)
	for _, m := range doubts {
		d.awaited[units.Kind(m)] = true
	}
	seen := ledger.Read(d.ledger, func(r *ledger.Records) int { return len(r.Current.Line) })
	p.Habits = units.Habits(d.withoutState(d.line))
	doubts = slices.DeleteFunc(doubts, units.Habitual(p.Habits))
	var nudged time.Duration
	timing.Until(ctx, d.clock, limit, func() bool {
		if len(doubts) > 0 && d.course.Stage != history.Baseline && nudged < limit {
			nudged += d.nudger.nudge(ctx, timing.Promptly)
		}
		more := ledger.Read(d.ledger, func(r *ledger.Records) moment.Line { return slices.Clone(r.Current.Line[seen:]) })
		// The answers to the latest requests may still be on their way.
		more = slices.DeleteFunc(more, func(m moment.Moment) bool { return d.since(m.Time) < timing.NextStep })
		if len(more) > 0 {
			d.line, seen = append(d.line, more...), seen+len(more)
			p.Habits = units.Habits(d.withoutState(d.line))
			doubts = slices.DeleteFunc(doubts, units.Habitual(p.Habits))
		}
		return len(doubts) == 0
	})
}

// attribute marks the background in the lines of the profile.
func (d *idler) attribute() {
	p := d.profile
	p.One, p.Many = units.Order(units.Attribute(p.One, p.Habits)), units.Attribute(p.Many, p.Habits)
}

// withoutState drops the changes to files that somebody reads. A crash can tear such a file, so it is never
// a part of the background.
func (d *idler) withoutState(l moment.Line) moment.Line {
	return ledger.Read(d.ledger, func(r *ledger.Records) moment.Line {
		return slices.DeleteFunc(slices.Clone(l), func(m moment.Moment) bool {
			return m.Verb != moment.Send && (m.Commits() || r.Matters(m.Target))
		})
	})
}
