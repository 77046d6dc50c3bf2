// Package records holds the trials, instances and messages of a test, and decides where a fault strikes.
// All of it runs under the lock of package ledger, and none of it waits.
//
// The engine calls the methods of Records, which package ledger exports. The proxy and the tracer report through a Recorder.
package records

import (
	"context"
	"crypto/sha256"
	"sync"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/jobs"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/requests"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/traffic"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/work"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Proxy is the proxy before the broker; see launch.Launcher.
type Proxy interface {
	Outsider() bool
	Drained(ctx context.Context) error
	Sever() int
	Away(away bool)
}

// Config is the part of a test that the ledger must know.
type Config struct {
	Clock  timing.Clock
	Source history.Traits
	Fixed  bool     // the messages carry no number, and are recognized by their bodies
	Inputs []string // the other queues or topics to which the test sends
	// Ready is the method of that name of the source.
	Ready func(wire.Subscription) (bool, error)
	// Ignores reports whether the data for a destination may go missing.
	Ignores func(destination string) bool
	// Probed reports whether a probe reads a file or a server.
	Probed     func(path string) bool
	StopSignal syscall.Signal
	// Known is the knowledge of an earlier run. It may be nil.
	Known *Knowledge
	Keys  moment.Keys
	// Hide replaces the secrets in a text of the program. Hide may be nil.
	Hide func(string) string
	// HideOlder replaces the texts of older rows in a change. It may be nil.
	HideOlder func(moment.Moment) moment.Moment
	// Inspect sees each change and each publish first, without the lock. It may kill the instance, and may be nil.
	Inspect func(context.Context, *Instance, moment.Moment, []byte, []operation.Operation)
	// Nudge moves the program's timers ahead during a stalled write. It runs without the lock.
	Nudge func(time.Duration)
	// Wake is called when a message has moved or a fault has struck. It must not block, and may be nil.
	Wake func()
	// Temporary reports whether mqlab runs a server, which is then on the program's clock. It may be nil.
	Temporary func(server string) bool
}

// New returns empty records, which lock guards.
func New(c *Config, matcher *probe.Matcher, lock sync.Locker) *Records {
	r := &Records{
		Contact: traffic.Contact{
			Offsets: map[wire.Partition]int64{}, Groups: map[wire.Subscription]bool{},
			Reads: map[string]bool{}, Handlers: map[string]bool{}, Fed: map[string]bool{},
		},
		Queue:     jobs.NewQueue(),
		Matcher:   matcher,
		messages:  messages{},
		inHand:    map[*wire.Delivery]context.Context{},
		delivered: map[[sha256.Size]byte]bool{},
		greetings: map[string]bool{},
		open:      map[any]staged{},
		endings:   endings{storing: map[session]bool{}, empty: map[string]map[string]bool{}},
		producer:  producer{API: API{Usual: map[string]bool{}}, pushable: map[string]bool{}},
		mode:      modeOf(c.Source),
		lock:      lock,
		config:    c,
	}
	r.reads, r.reading = requests.NewReads(c.Probed)
	r.requests = requests.Test{
		Clock: c.Clock, Keys: c.Keys, Matcher: matcher, Mentioned: Recorder{Records: r}.Mentioned,
		Matters: r.Matters, InBaseline: r.inBaseline, Sent: func() int { return len(r.messages) },
	}
	return r
}

// Records is the content of the ledger.
type Records struct {
	Trials    []*Trial    // the baseline run comes first
	Current   *Trial      // gets the program's moments
	Instances []*Instance // in the order of their starts
	Contact   traffic.Contact
	Clocks    Clocks
	Effort    work.Effort
	Queue     jobs.Queue // only for a source with the trait Jobs
	OwnQueue  OwnQueue   // only for one with the trait Requests
	Proxy     Proxy
	Matcher   *probe.Matcher
	Events    traffic.Events
	Threads   bool      // another thread or process has run beside a write of the baseline run
	Moved     time.Time // when something last happened to a message
	Advanced  time.Time // when a message was last sent, or settled for the first time

	reads
	reading   func(path string)
	messages  messages
	requests  requests.Test
	callers   Callers
	producer  producer
	inHand    map[*wire.Delivery]context.Context // from a queue, with the context of the connection
	delivered map[[sha256.Size]byte]bool         // the bodies of all deliveries
	greetings map[string]bool                    // the messages that the program publishes when it starts
	open      map[any]staged                     // by transaction
	endings   endings

	unnumbered map[string]string // the number for each body of SentByCommand, or "" if several messages share it

	mode   mode
	lock   sync.Locker // for a fault that strikes by the clock
	config *Config
}

// Recorder takes the moments of an instance.
type Recorder struct {
	*Records
	By *Instance // nil if no instance has started
}

// Touch restarts the waits for rest and for progress.
func (r *Records) Touch() {
	r.Moved = r.now()
	r.Advanced = r.Moved
}

func (r *Records) now() time.Time { return r.config.Clock.Now() }

func (r *Records) inBaseline() bool { return r.Current.Index == 0 }
