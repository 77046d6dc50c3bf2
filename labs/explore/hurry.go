package explore

import (
	"context"
	"time"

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
	s := w.skipper
	if measuring := w.course.Stage == history.Baseline && !s.eager; measuring || !due || !w.window.Hurries(p, w.since(moved), need) {
		return
	}
	if s.skips() && w.supervisor.idle() {
		stride := max(timing.Hurry, min(timing.Stride(p, sum), sum, need-sum).Truncate(time.Second))
		s.skip(ctx, stride)
		w.skips = skips{silence: moved, last: w.clock.Now(), sum: sum + stride}
	}
}
