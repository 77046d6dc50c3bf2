package ledger

import (
	"cmp"
	"context"
	"time"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/observe/tracer"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/records"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Watcher turns the calls of the proxy and the tracer into the moments of an instance. It is a
// wire.Watcher, and takes the instance's output.
type Watcher struct {
	ledger   *Ledger
	instance *Instance
}

// Watcher returns the watcher of an instance. With nil, the moments belong to the latest instance.
func (l *Ledger) Watcher(i *Instance) Watcher { return Watcher{ledger: l, instance: i} }

// by returns the watched instance. The result is nil if no instance has started.
func (w Watcher) by(r *Records) *Instance { return cmp.Or(w.instance, r.Latest()) }

type recorder = records.Recorder

// with calls f with the lock held.
func (w Watcher) with(f func(recorder)) {
	w.ledger.With(func(r *Records) { f(recorder{Records: r, By: w.by(r)}) })
}

// ask is with for a function that has a result.
func ask[T any](w Watcher, f func(recorder) T) (result T) {
	w.with(func(r recorder) { result = f(r) })
	return result
}

// check evaluates a condition with the lock held.
func (w Watcher) check(condition func() bool) bool {
	return Read(w.ledger, func(*Records) bool { return condition() })
}

// await waits for a condition that needs the lock, and reports whether it came true in time.
func (w Watcher) await(ctx context.Context, limit time.Duration, condition func() bool) bool {
	return timing.Until(ctx, w.ledger.Clock, limit, func() bool { return w.check(condition) })
}

// Changed is called by the tracer before each lasting change.
func (w Watcher) Changed(ctx context.Context, m moment.Moment, data []byte) {
	var ops []operation.Operation
	w.with(func(r recorder) { m, ops = r.Describe(m, data) })
	if w.ledger.Inspect != nil {
		w.ledger.Inspect(ctx, Read(w.ledger, w.by), m, data, ops)
	}
	var routine bool
	w.with(func(r recorder) { m, routine = r.Announce(m, data, ops) })
	if routine {
		return
	}
	w.awaitCallers(ctx)
	m = w.ledger.HideOlder(m.Hidden(w.ledger.Hide))
	m.Late = w.hold(ctx, m)
	w.keepStep(ctx, m)
	hit, _ := w.pass(ctx, m, func(r recorder) { r.Changed(m) }) // a killed thread does not continue
	if hit {
		w.awaitFollowers(ctx)
	}
}

// Answered is called by the tracer before the program gets data from a server.
func (w Watcher) Answered(m moment.Moment, data []byte) {
	w.with(func(r recorder) { r.Answered(m, data) })
}

// Received is Answered for a worker, whose data may be a job.
func (w Watcher) Received(ctx context.Context, m moment.Moment, data []byte) {
	w.awaitAPI(ctx, m)
	numbers := ask(w, func(r recorder) []string { return r.Received(m, data) })
	if numbers == nil {
		return
	}
	delivery := moment.Moment{Verb: moment.Delivery, Numbers: numbers}
	w.pass(ctx, delivery, func(recorder) {}) //nolint:errcheck // a killed thread does not continue
}

// Reading notes that the program reads a file. It takes no lock, because the tracer waits for it.
func (w Watcher) Reading(path string) { recorder{Records: w.ledger.records}.Reading(path) }

// Locking is called by the tracer; see tracer.Options.
func (w Watcher) Locking(database string, l tracer.Lock) {
	w.with(func(r recorder) { r.Locking(database, l) })
}

// Away is asked when the program connects to a server; see launch.Options.
func (w Watcher) Away(server string) bool {
	return ask(w, func(r recorder) bool { return r.Away(server) })
}

// Write takes the instance's output.
func (w Watcher) Write(b []byte) (int, error) {
	w.ledger.With(func(r *Records) {
		by, outputs := w.by(r), r.Current.Output
		step := r.Current.Timeline.Step(by.ID)
		outputs[step] = cmp.Or(outputs[step], &launch.Tail{})
		outputs[step].Write(b) //nolint:errcheck // never fails
		by.Output.Write(b)     //nolint:errcheck // as above
		by.PrintedAtWork = by.Used
		if by.Used {
			by.AtWork.Write(b) //nolint:errcheck // as above
		}
		if r.Current.Struck() && !by.Retiring && by.Ready {
			r.Current.Reaction.Write(b) //nolint:errcheck // as above
		}
	})
	return len(b), nil
}
