// Package ledger records what the proxy and the tracer see of a program, and lets a fault strike
// at its moment. One lock orders all moments of a run.
//
// This package takes that lock, and holds the program where a fault demands it. Everything that happens
// under the lock, and so never waits, is in internal/records and in the small packages beside it.
package ledger

import (
	"sync"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/jobs"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/records"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/traffic"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/work"
)

// Ledger guards the records. One goroutine drives the test, and the proxy and the tracer call in
// from other goroutines.
type Ledger struct {
	Config

	mu      sync.Mutex
	records *Records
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
	l.records = records.New(&l.Config, matcher, &l.mu)
	if c.Known != nil {
		records.Know(l.records, *c.Known)
	}
	return l
}

// With calls f with the lock held. f must not wait for the program.
func (l *Ledger) With(f func(*Records)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	before := latestEvent(l.records)
	f(l.records)
	if l.Wake != nil && latestEvent(l.records) != before {
		l.Wake()
	}
}

// Knowledge returns what the ledger has learned about the program, for Config.Known of a later run.
func (l *Ledger) Knowledge() Knowledge { return Read(l, records.KnowledgeOf) }

// HasMessages reports whether a message has been sent.
func (l *Ledger) HasMessages() bool {
	return Read(l, func(r *Records) bool { return MessagesOf(r.Trials) != nil })
}

// event changes whenever something happens that may end a wait.
type event struct {
	moved  time.Time
	struck bool
}

func latestEvent(r *Records) event { return event{r.Moved, r.Current != nil && r.Current.Struck()} }

// Read is With for a function that has a result.
func Read[T any](l *Ledger, f func(*Records) T) (result T) {
	l.With(func(r *Records) { result = f(r) })
	return result
}

type (
	// Config is the part of a test that the ledger must know.
	Config = records.Config
	// Knowledge is what a ledger has learned about a program.
	Knowledge = records.Knowledge
	// Proxy is the proxy before the broker; see launch.Launcher.
	Proxy = records.Proxy
	// Records is the content of the ledger. Only With and Read lead to it.
	Records = records.Records
	// Trial is a trial in progress.
	Trial = records.Trial
	// Instance is one start of the program.
	Instance = records.Instance
	// Message is a message of a test in progress.
	Message = records.Message
	// Parcel is a message as it was sent, and the partition that it was sent to.
	Parcel = records.Parcel
	// Contact holds the proxy's findings about the program's connections.
	Contact = traffic.Contact
	// Queue is what the tracer has seen of a job queue.
	Queue = jobs.Queue
	// State is a snapshot of the program's progress.
	State = records.State
	// Work is what the probes show of that progress.
	Work = records.Work
	// Clocks notes whether a program depends on time that mqlab cannot skip.
	Clocks = records.Clocks
	// Sweep is a request that may compare stored records with the clock of a user's server.
	Sweep = records.Sweep
	// Effect is a kind of write.
	Effect = work.Effect
)

// EffectOf returns the kind of a write.
func EffectOf(m moment.Moment) Effect { return work.EffectOf(m) }

// MessagesOf returns the messages of some trials.
func MessagesOf(trials []*Trial) []*Message { return records.MessagesOf(trials) }
