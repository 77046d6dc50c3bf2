package ledger

import (
	"context"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// ticksOfBlock is how long a program must be idle before its API counts as blocked. That outlasts the answer of a database on a busy machine.
const ticksOfBlock = int(timing.Promptly / timing.Tick)

// awaitAPI holds the data for a worker while the same program is adding jobs, so that no fault strikes before their
// callers have an answer, and a batch arrives as a whole.
func (w Watcher) awaitAPI(ctx context.Context, m moment.Moment) {
	var meter Meter
	timing.Until(ctx, w.ledger.Clock, timing.AddingJobs, func() bool {
		if !ask(w, func(r recorder) bool { return r.MustAwaitAPI(m) }) {
			return true
		}
		idle := Read(w.ledger, w.by).Idle()
		meter.Add(Sample{Awake: !idle || !ask(w, recorder.InCall)})
		if meter.Lasted(ticksOfBlock) {
			w.with(recorder.BlocksAPI)
		}
		return false
	})
}
