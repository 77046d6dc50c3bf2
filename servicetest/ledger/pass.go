package ledger

import (
	"cmp"
	"context"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/records"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// pass puts a moment into the line. If the moment may happen, pass calls happen with the lock held. hit reports whether
// a fault has struck before the moment. The error is records.ErrStruck, or the error by which a tap injects the fault.
func (w Watcher) pass(ctx context.Context, m moment.Moment, happen func(recorder)) (hit bool, err error) {
	return w.try(ctx, m, func(r recorder) error {
		happen(r)
		return nil
	})
}

// try is pass for a moment that can fail by itself.
func (w Watcher) try(ctx context.Context, m moment.Moment, happen func(recorder) error) (hit bool, err error) {
	w.gather(ctx, m)
	var a records.Admission
	var signalled *Instance
	proceed := func(r recorder) {
		if err = happen(r); err != nil {
			return
		}
		r.Happened(m)
		if a.Hit {
			err = r.Current.FaultKind().Refusal
		}
	}
	w.with(func(r recorder) {
		a = r.Admit(m)
		if a.Hit && r.By.Stopping {
			signalled = r.By
		}
		if a.Err == nil && a.Thawed == nil {
			proceed(r)
		}
	})
	if a.Linger != nil {
		w.linger(ctx, a.Linger, m)
	}
	if a.Thawed != nil {
		standStill(ctx, m, a.Thawed)
		w.with(proceed)
	}
	if signalled != nil { // another thread may handle the signal
		timing.Until(ctx, w.ledger.Clock, timing.Reaction, signalled.Idle)
	}
	return a.Hit, cmp.Or(a.Err, err)
}

// standStill holds a moment until Release.
func standStill(ctx context.Context, m moment.Moment, thawed <-chan struct{}) {
	if m.Thread == 0 { // the other instance's writes wait until the proxy has no unread commands
		defer wire.Stall(ctx)()
	}
	select {
	case <-thawed:
	case <-ctx.Done():
	}
}

// gather holds deliveries until all messages of the trial are in the source, and the program's
// first action until the program has as many messages as its prefetch allows.
func (w Watcher) gather(ctx context.Context, m moment.Moment) {
	batch := ask(w, recorder.Batch)
	switch {
	case m.Verb == moment.Delivery && batch.Sent != nil:
		<-batch.Sent
	case batch.Incomplete:
		w.await(ctx, timing.GatherTimeout, batch.Gathered)
		w.with(func(recorder) { batch.StopGathering() })
	}
}

// Withhold lets a program fetch all messages of a trial at once; see wire.Pacer.
func (w Watcher) Withhold() bool {
	batch := ask(w, recorder.Batch)
	if !batch.Withheld {
		return false
	}
	select {
	case <-batch.Sent: // this response may be older than the last message
		w.with(func(recorder) { batch.StopWithholding() })
	case <-w.ledger.Clock.After(timing.WithholdFor):
	}
	return true
}
