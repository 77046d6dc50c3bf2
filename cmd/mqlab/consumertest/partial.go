package consumertest

import (
	"context"
	"slices"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
)

// In a partial fault the work fails, but the connection to the broker stays open. The broker
// therefore redelivers nothing by itself.

// mostPartial bounds the points for each kind of partial fault without --all.
const mostPartial = 8

// canStrike reports whether a kind of fault is possible at a moment.
func canStrike(how string, m moment.Moment) bool {
	switch how {
	case labs.HowKillWorker:
		return m.Worker != 0
	case labs.HowFailWrite:
		return m.Thread != 0
	}
	return true
}

// pointsFor returns the steps of a single message at which a kind of fault is possible.
func (h *habits) pointsFor(how string) line {
	return slices.DeleteFunc(h.one.steps(), func(m moment.Moment) bool { return !canStrike(how, m) })
}

// searchPartial tries a kind of partial fault at the turning points. prefix begins the faults' names.
func (s *session) searchPartial(ctx context.Context, how, prefix string) error {
	steps := s.habits.pointsFor(how)
	points := s.limit(turningPoints(steps), mostPartial)
	slices.Sort(points)
	s.planned += len(points)
	for _, i := range points {
		// The ack of a further message may cover the failed message.
		f := labs.Injection{Name: prefix + label(steps, i), Meanwhile: 1, Halt: labs.Strike{How: how}}
		if _, err := s.injectBefore(ctx, f, steps, i); err != nil {
			return err
		}
	}
	return nil
}
