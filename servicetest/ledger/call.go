package ledger

import (
	"context"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/records"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Call is an attempt of a request. Its arrival and its answer are moments, like a delivery and an ack.
type Call struct {
	watcher Watcher
	number  string
	attempt *records.Attempt
}

// CallingPart is Calling for any part of a life cycle.
func (l *Ledger) CallingPart(m *Message, part int, to *Instance) *Call {
	c := &Call{watcher: l.Watcher(to), number: m.Number}
	c.watcher.with(func(r recorder) { c.attempt = r.Calling(m, part) })
	return c
}

// Port returns the port that the call's instance has got for a port that the program asks for.
// settled is false while the instance may still begin to listen. ours is set if any instance has
// listened on the port.
func (c *Call) Port(asked uint16) (port uint16, settled, ours bool) {
	c.watcher.with(func(r recorder) { port, settled, ours = r.Port(asked) })
	if !settled {
		return asked, c.watcher.instance.Ended(), ours
	}
	return port, true, true
}

// Arrive is called before the caller sends data. The requests of a batch wait for each other.
func (c *Call) Arrive(ctx context.Context) {
	w := c.watcher
	if first := w.check(c.attempt.Arrive); !first {
		return
	}
	w.await(ctx, timing.GatherTimeout, c.attempt.Gathered)
	w.pass(ctx, c.moment(moment.Call), func(recorder) { c.attempt.Called() }) //nolint:errcheck // the request then fails
}

func (c *Call) moment(verb string) moment.Moment {
	return moment.Moment{Verb: verb, Numbers: []string{c.number}}
}

// Replies returns the beginning of the program's data for the call, as far as that is known.
func (c *Call) Replies() []byte {
	return Read(c.watcher.ledger, func(*Records) []byte { return c.attempt.Replies() })
}

// Rewind forgets the replies to a call, so that the request can be made again. The result is false if
// the instance has ever answered a request, or if a fault may be the cause of the failure.
func (c *Call) Rewind() bool { return c.watcher.check(c.attempt.Rewind) }

// Succeed ends a call that has got its answer. A kill before this moment takes the answer with it.
// An earlier kill does not, because the caller has the answer.
func (c *Call) Succeed(ctx context.Context) {
	answered := func(recorder) { c.attempt.Succeed() }
	hit, err := c.watcher.pass(ctx, c.moment(moment.Answer), answered)
	if err == nil {
		return
	}
	if hit {
		c.Fail("the answer was lost in the fault")
		return
	}
	c.watcher.with(answered)
}

// Fail ends a call that has failed.
func (c *Call) Fail(why string) { c.watcher.with(func(recorder) { c.attempt.Fail(why) }) }

// Listening notes that the instance accepts connections; see launch.Options.
func (w Watcher) Listening(asked, port uint16) { w.with(func(r recorder) { r.Listening(asked, port) }) }

// awaitCallers lets the answers that the program has written reach their callers, so that the next
// moment stands behind these answers in the line.
func (w Watcher) awaitCallers(ctx context.Context) {
	calls := ask(w, recorder.Callers)
	if !w.await(ctx, timing.Promptly, func() bool { return calls.Answering == 0 }) {
		w.with(func(recorder) { calls.Answering = 0 })
	}
}
