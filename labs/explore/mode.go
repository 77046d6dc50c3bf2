package explore

import (
	"context"
	"time"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// mode holds all that depends on how a program gets its work. A consumer reads a queue or a topic behind the proxy,
// a job comes from a queue that mqlab only watches, and a request comes from mqlab's client.
type mode interface {
	starting
	feeding
	awaiting
	recovering
}

type starting interface {
	// readiness says what a program has done when it is ready, and how long it may look for its broker in vain.
	readiness(source string, patience time.Duration) (done, hint string, guessAfter time.Duration)
	// equip completes the options of a new instance.
	equip(ctx context.Context, s *supervisor, o *launch.Options, w ledger.Watcher) error
	// meet does whatever must precede the first batch, and returns the window for that batch.
	meet(ctx context.Context, p *profiler, w timing.Window) (timing.Window, error)
	// observeAgain records the lines of an instance that has recovered.
	observeAgain(ctx context.Context, p *profiler, w timing.Window) error
	// measure adds what a sample of some messages has shown to the profile. It needs the lock.
	measure(p *profiler, r *ledger.Records, count int)
	// measureOne adds what the line of a single message shows.
	measureOne(p *profiler)
}

type feeding interface {
	// prepare readies the program for a batch, and reports whether its messages must take turns.
	prepare(ctx context.Context, f *feeder, t *ledger.Trial, count int) (inTurn bool, _ error)
	sendBatch(ctx context.Context, f *feeder, t *ledger.Trial, count int) error
	sendTruncated(ctx context.Context, f *feeder, t *ledger.Trial, m *ledger.Message) error
}

type awaiting interface {
	// busy reports whether the program still has work.
	busy(ctx context.Context, w *wait, st ledger.State) (bool, error)
	// resting reports whether nothing has moved for long enough.
	resting(ctx context.Context, w *wait, st ledger.State) bool
	// rested reports whether the wait for a resting program is over.
	rested(ctx context.Context, w *wait, st ledger.State) (over bool, _ *history.Stall, _ error)
	// stop ends a healthy program in order.
	stop(ctx context.Context, wr *waiter) error
	// realTime returns why the clock must not skip during the faults, or "". It needs the lock.
	realTime(s *skipper, r *ledger.Records) string
	// stride returns the next skip for a resting program.
	stride(p *history.Profile, passed time.Duration) time.Duration
	// ownClock reports whether the program's clock may part from the clocks of its servers.
	ownClock() bool
}

type recovering interface {
	// resume brings the program back to rest after a fault.
	resume(ctx context.Context, a *attempt) error
	// stalled takes a closer look at a recovery that has run out of time.
	stalled(ctx context.Context, a *attempt, w timing.Window) error
	// prove shows that the program still takes new work.
	prove(ctx context.Context, a *attempt) error
	// admitted waits until a second instance has finished its start, and reports whether it can get messages.
	admitted(ctx context.Context, a overlap) bool
	// part waits until two instances are at rest, and dismiss ends the earlier one.
	part(ctx context.Context, a overlap, w timing.Window) error
	dismiss(ctx context.Context, a overlap, grace time.Duration) error
}

func modeOf(t history.Traits) mode {
	switch {
	case t.Jobs:
		return jobMode{}
	case t.Requests:
		return requestMode{reads: t.Subscribes()}
	}
	return consumerMode{}
}
