package consumertest

import (
	"context"
	"slices"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
)

// onlyWorkFails reports whether the trial's fault is partial: the connection to the broker stays
// open, so the broker redelivers nothing by itself.
func (t *trial) onlyWorkFails() bool {
	return t.Halt.How == labs.HowKillWorker || t.Halt.How == labs.HowFailWrite
}

// asTarget returns a moment as a kind of fault counts it, and whether the fault is possible there.
func asTarget(how string, m moment.Moment) (_ moment.Moment, possible bool) {
	switch how {
	case labs.HowKillWorker:
		return m, m.Worker != 0 && !m.Provisional
	case labs.HowFailWrite:
		m.Provisional = false // an error at a statement takes another path than an error at the commit
		return m, m.Thread != 0
	}
	return m, true
}

// targets returns the steps of a single message at which a kind of fault is possible, and their
// turning points. The first provisional write of a transaction stands for the others.
func (h *habits) targets(how string) (steps line, points []int) {
	var provisional []bool
	for _, m := range h.one {
		if step, possible := asTarget(how, m); possible {
			steps, provisional = append(steps, step), append(provisional, m.Provisional)
		}
	}
	return steps, slices.DeleteFunc(turningPoints(steps), func(i int) bool {
		return i > 0 && provisional[i-1] && provisional[i]
	})
}

// searchPartial tries a kind of partial fault at the turning points, for a single message and for
// a batch. prefix begins the faults' names.
func (s *session) searchPartial(ctx context.Context, how, prefix string) error {
	steps, points := s.habits.targets(how)
	if len(points) == 0 && how == labs.HowFailWrite {
		s.omit(labs.Injection{Name: "errors at writes"}, "the handler writes to no file and to no server but the broker")
	}
	points = slices.Sorted(slices.Values(s.limit(points, mostPoints)))
	s.planned += 2 * len(points)
	for _, i := range points {
		for _, messages := range []int{0, several} {
			// The ack of a further message may cover the failed message.
			f := labs.Injection{Name: prefix, Messages: messages, Meanwhile: 1, Halt: labs.Strike{How: how}}
			if _, err := s.injectBefore(ctx, f, steps, i); err != nil {
				return err
			}
		}
	}
	return nil
}

// replaceDamaged restarts the program after a partial fault. Otherwise the next fault would get
// the blame for a connection that the program has never opened again.
func (s *session) replaceDamaged(ctx context.Context, t *trial) (err error) {
	if !t.onlyWorkFails() || t.stall != nil {
		return nil
	}
	if err = s.retire(ctx); err == nil {
		t.stall, err = s.await(ctx, s.habits.recoveryWindow(), t)
	}
	return err
}
