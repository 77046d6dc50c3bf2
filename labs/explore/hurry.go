package explore

import (
	"context"
	"time"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// skips is the time that has skipped during a consumer's silence.
type skips struct {
	silence time.Time // when the silence began
	last    time.Time
	sum     time.Duration
}

// hurried returns the time that has skipped since a movement.
func (w *wait) hurried(moved time.Time) time.Duration {
	if !w.skips.silence.Equal(moved) {
		return 0
	}
	return w.skips.sum
}

// hurry skips a part of a silence in which a consumer only waits for its own timers. The baseline run
// measures these timers, and so keeps real time.
func (w *wait) hurry(ctx context.Context, moved time.Time, need time.Duration) {
	p, sum := w.profile, w.hurried(moved)
	due := w.since(w.skips.last) > timing.HurryEvery && w.since(moved)+sum < need
	if p.Source.Jobs || w.course.Stage == history.Baseline || !due || !w.window.Hurries(p, w.since(moved), need) {
		return
	}
	if w.skipper.review(); p.Clock.Skips && w.supervisor.idle() {
		w.skipper.skip(ctx, timing.Hurry)
		w.skips = skips{silence: moved, last: w.clock.Now(), sum: sum + timing.Hurry}
	}
}

// fastForward skips the time in which a background worker may take up unfinished work, as long as open
// holds. It reports whether the consumer has queried a server meanwhile.
func (wr *waiter) fastForward(ctx context.Context, open func() bool, trials []*ledger.Trial) (polled bool, err error) {
	s, program := wr.skipper, wr.supervisor.program
	polls := func() int { return ledger.Read(wr.ledger, func(r *ledger.Records) int { return r.Clocks.Polls }) }
	ahead := wr.course.Ahead
	for began := s.now(); err == nil && s.now().Sub(began) < timing.SweeperWait && s.skips() && open(); {
		before, moved := polls(), wr.prober.state().Moved
		s.skip(ctx, timing.Stride(wr.profile, s.now().Sub(began)))
		polled = polled || polls() > before && wr.supervisor.program == program && !program.Ended()
		if err = ctx.Err(); err == nil && (wr.prober.state().Moved != moved || wr.supervisor.program.Ended()) {
			_, err = wr.await(ctx, timing.Recovery(wr.profile), trials...)
		}
	}
	if err == nil && wr.course.Ahead > ahead {
		_, err = wr.await(ctx, timing.Window{Hasty: true}, trials...)
	}
	return polled, err
}
