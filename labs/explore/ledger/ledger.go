// Package ledger records what the proxy and the tracer see of a program, and lets a fault strike
// at its moment. The ledger has the engine's only lock.
package ledger

import (
	"context"
	"crypto/sha256"
	"sync"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/internal/operation"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/probe"
	"github.com/mqlab/mqlab/labs/propose"
)

// Proxy is the proxy before the broker; see launch.Launcher.
type Proxy interface {
	Outsider() bool
	Drained(ctx context.Context) error
	Sever() int
	Away(away bool)
}

// Ledger guards the records. One goroutine drives the test, and the proxy and the tracer call in
// from other goroutines.
type Ledger struct {
	Config

	mu      sync.Mutex
	records Records
}

// Config is the part of a test that the ledger must know.
type Config struct {
	Clock  timing.Clock
	Source history.Traits
	Inputs []string // the other queues or topics to which the test sends
	// Ready is the method of that name of the source.
	Ready func(wire.Subscription) (bool, error)
	// Ignores reports whether the data for a destination may go missing.
	Ignores func(destination string) bool
	// Probed reports whether a probe reads a file or a server.
	Probed     func(path string) bool
	StopSignal syscall.Signal
	KeepsLeads bool
	Keys       moment.Keys
	// Hide replaces the secrets in a text of the program. Hide may be nil.
	Hide func(string) string
	// HideOlder replaces the texts of older rows in a change. It may be nil.
	HideOlder func(moment.Moment) moment.Moment
	// AutoAcking is asked without the lock before the program reads a queue with auto-ack. It may be nil.
	AutoAcking func(ctx context.Context, queue string) error
	// Inspect sees each change and each publish first, without the lock. It may kill the instance, and may be nil.
	Inspect func(context.Context, *Instance, moment.Moment, []byte, []operation.Operation)
	// Nudge moves the program's timers ahead during a stalled write. It runs without the lock.
	Nudge func(time.Duration)
	// Temporary reports whether mqlab runs a server, which is then on the program's clock. It may be nil.
	Temporary func(server string) bool
	// Leftover reports whether data stems from an earlier test. It is nil if the broker belongs to this test.
	Leftover func(data []byte) bool
	// TemporaryStore is the flag by which the program's work ends with the test, or "".
	TemporaryStore string
}

// New returns an empty ledger.
func New(c Config, matcher *probe.Matcher) *Ledger {
	if c.Hide == nil {
		c.Hide = func(text string) string { return text }
	}
	if c.HideOlder == nil {
		c.HideOlder = func(m moment.Moment) moment.Moment { return m }
	}
	l := &Ledger{Config: c}
	r := &l.records
	*r = Records{
		Contact:      Contact{Offsets: map[wire.Partition]int64{}, Reads: map[string]bool{}},
		Queue:        newQueue(),
		Matcher:      matcher,
		messages:     messages{},
		vocabularies: map[string]vocabulary{},
		latencies:    map[string]latency{},
		reads:        reads{filesRead: new(sync.Map), probed: c.Probed},
		deliveries:   deliveries{records: r, inHand: map[*wire.Delivery]context.Context{}, consumes: map[string]bool{}},
		publications: publications{records: r, sent: map[[sha256.Size]byte]bool{}, greetings: map[string]bool{}},
		mode:         modeOf(c.Source),
		ledger:       l,
		config:       &l.Config,
	}
	return l
}

// With calls f with the lock held. f must not wait for the program.
func (l *Ledger) With(f func(*Records)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	f(&l.records)
}

// Read is With for a function that has a result.
func Read[T any](l *Ledger, f func(*Records) T) (result T) {
	l.With(func(r *Records) { result = f(r) })
	return result
}

// Records is the content of the ledger. Only With and Read lead to the records, so all methods of
// Records and of its parts run under the lock.
type Records struct {
	Trials    []*Trial    // the baseline run comes first
	Current   *Trial      // gets the program's moments
	Instances []*Instance // in the order of their starts
	Contact   Contact
	Clocks    Clocks
	Effort    Effort
	Queue     Queue // only for a source with the trait Jobs
	Proxy     Proxy
	Matcher   *probe.Matcher
	Leads     []propose.Lead // only with Config.KeepsLeads
	Threads   bool           // another thread or process has run beside a write of the baseline run
	Moved     time.Time      // when something last happened to a message
	Advanced  time.Time      // when a message was last sent, or settled for the first time

	reads
	messages     messages
	latencies    map[string]latency    // by server
	vocabularies map[string]vocabulary // by the kind of a statement
	callers      callers
	deliveries   deliveries
	publications publications

	mode   mode
	ledger *Ledger
	config *Config
}

// Contact holds the proxy's findings about the program's connections.
type Contact struct {
	Subscription wire.Subscription
	Subscribed   bool                     // since the last fault or planned start
	Refused      error                    // why the proxy cannot follow the program
	Forbidden    error                    // why the program must not run again
	Missing      bool                     // the program expects its queue to exist
	Elsewhere    string                   // another queue that the program reads
	Reads        map[string]bool          // all queues and topics that the program has subscribed to
	Transacts    bool                     // the program publishes and acknowledges in one transaction
	Publisher    bool                     // the program has prepared to publish
	Published    bool                     // and has done so
	Filters      []string                 // with which the members of the group have subscribed
	Remark       string                   // see wire.Remark
	Cuts         int                      // how often a fault has broken the connections
	Reconnect    time.Duration            // the longest time that an instance has taken to subscribe again after a cut
	Announced    []string                 // the messages in the order of the first publish about each
	Offsets      map[wire.Partition]int64 // of the latest delivery from each partition
	Others       int                      // deliveries of messages that the test has not sent
	Traffic      bool                     // a foreign message has arrived since the first fault
}

// Touch restarts the waits for rest and for progress.
func (r *Records) Touch() {
	r.Moved = r.config.Clock.Now()
	r.Advanced = r.Moved
}
