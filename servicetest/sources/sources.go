// Package sources brings a test's messages to the program, and knows where they wait. It is the
// only part of the engine that knows the kinds of brokers.
package sources

import (
	"context"
	"errors"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
)

// Source is where a program gets its messages. A single goroutine calls the methods, except Ready.
type Source interface {
	Traits() history.Traits
	// Prepare makes the source ready for the program's first start.
	Prepare(ctx context.Context) error
	// Send runs a message's seed, and sends the message unless it is a request.
	Send(ctx context.Context, p Parcel) error
	// Ready reports whether a subscription gets the messages of this source. An error means that
	// the test is set up for another subscription.
	Ready(sub wire.Subscription) (bool, error)
	// Pending asks for the work that the program has yet to get.
	Pending(ctx context.Context) (Pending, error)
	// Locate looks for a message outside the source, as of the latest call to Pending. ttl is how
	// long the message stays in that place.
	Locate(trace Trace) (_ history.Place, ttl time.Duration)
	// AfterDeath lets the next instance get the messages of an instance that has ended.
	AfterDeath(ctx context.Context, proxy Proxy) error
	// Err returns an error if the source has died.
	Err() error
	Close(ctx context.Context)
}

// Parcel is a message and the way to send it.
type Parcel struct {
	scenario.Fixture
	// Lane selects the partition, modulo their number. The lane has no effect on a message of the
	// user's command, or if all messages have the same key.
	Lane  int
	Again bool // the message has been sent before, so its seed has run
	Raw   bool // mqlab's own producer sends Body, even if the test has a command for sending
	// Truncate makes the job of the user's command malformed on its way to the queue, whose server Queue names.
	Truncate bool
	Queue    string
	// LoseConfirm hides the broker's first confirm from the user's command.
	LoseConfirm bool
	// Observe gets each publish of the user's command before the broker does. It may be nil.
	Observe func(wire.Publication)
	// Lead takes the connections of the user's command to this machine; see launch.Launcher. It may be nil.
	Lead func(asked uint16) (port uint16, ours bool)
}

// The errors of Send.
var (
	// ErrGone means that the source has gone with the program.
	ErrGone = errors.New("the queue or topic is gone")
	// ErrNoConfirm means that the message was sent, and that there was no confirm to lose.
	ErrNoConfirm = errors.New(history.NoConfirm)
	// ErrConfirmed means that the job was sent, and that its confirm has come although it should have been lost.
	ErrConfirmed = errors.New("mqlab cannot take the confirm away from the command")
	// ErrWhole means that the job was sent, and that it had no JSON to truncate.
	ErrWhole = errors.New("the command sends no JSON that mqlab could truncate")
	// ErrRefused means that the queue's server has refused the truncated job.
	ErrRefused = errors.New(history.RefusesTruncated)
	// ErrUnsent means that the command has failed for another reason after its job was truncated.
	ErrUnsent = errors.New("the command fails if mqlab truncates its job, although the queue has not refused it")
	// ErrGaveUp means that the command has failed after its confirm was lost.
	ErrGaveUp = errors.New("the command has failed after its confirm was lost")
)

// Pending is the work that a source has for the program.
type Pending struct {
	Messages bool   // the source itself has messages
	Backlog  string // names work that will surely come, or is empty
	// Undecided is set if the broker will ask the program about a half message.
	Undecided bool
	// Relayed is set if a message on its way back can be in no queue for a moment.
	Relayed bool
}

// Trace is the last that the proxy has seen of a message.
type Trace struct {
	Ending  history.Ending
	Detours []history.Publication
	Reads   map[string]bool // all queues and topics that the program has subscribed to
}

// Proxy is the proxy between the program and the source; see wire.Proxy.
type Proxy interface {
	Closed(ctx context.Context) error
	Bury(ctx context.Context) (done string, err error)
}

// Replayer is a source that can do without the user's command for some messages.
type Replayer interface {
	// Spared returns the time that the command takes for the other messages, or 0.
	Spared() time.Duration
}

// Creator is a source that the program may expect to exist.
type Creator interface {
	Create(ctx context.Context) error
}

// Calibrator is a source that learns from the baseline run which of its parts fill up without a fault.
type Calibrator interface {
	Calibrate(ctx context.Context) error
}

// Queue is a source that the broker describes, whoever has declared it.
type Queue interface {
	// Queue returns the description as of the latest call to Pending.
	Queue() brokers.Queue
}

// Cursor is a source with the trait Commits.
type Cursor interface {
	// FromLatest reports whether the program has begun at the end of the topic.
	FromLatest() bool
	// Overshot reports whether the program has committed an offset beyond its messages.
	Overshot() bool
	// Partitions returns how many partitions get the test's messages, and how many the topic has.
	// Call Partitions after the program has subscribed.
	Partitions() (used, all int)
	// LookNew makes the group look as if it had never committed. It requires the trait NewGroups.
	LookNew(on bool)
}

// Rewinder is a source with the trait Retains.
type Rewinder interface {
	// Rewind makes the messages come again that were sent since a time.
	Rewind(ctx context.Context, to time.Time) error
}

// Discarder is a source from which mqlab can remove messages that the program cannot finish.
type Discarder interface {
	// Discard removes all waiting messages, so the broker must belong to the test. The program must have ended.
	Discard(ctx context.Context) error
}

// Restarter is a source whose server mqlab can restart.
type Restarter interface {
	Restart(ctx context.Context) error
}
