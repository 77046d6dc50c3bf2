// Package harm finds the changes by which a program under test could damage older data on a server of --reach.
// That can happen in two ways:
//
//   - Its clock runs ahead, so it deletes sessions or bills customers that are not due for days. A doubtful change
//     counts as harmful, because a false alarm only makes the test wait in real time.
//   - It hands older work to a broker, a mock or a server that ends with the test, and marks that work as done.
//
// The guard also learns the older texts that the program touches in the sandbox, so that no report shows them.
//
// # Blind spots
//
//   - A relay is missed if it encodes the older rows beyond recognition, sends them together with those of the test, or
//     notes its progress in another table. One that commits its deletion before it publishes loses its first batch.
//   - A clean-up is missed if it hides in a trigger or a function, acts through a GET or a new file, or selects its rows by
//     numeric IDs with a statement that the handler uses too.
//   - A server of a --server command counts as disposable, even if it opens data of the user.
package harm

import (
	"context"
	"strings"
	"sync"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/protect/older"
)

// Phase is the state of the test in which a program makes a change.
type Phase int

// The phases.
const (
	Starting Phase = iota // on the real clock, before the first message
	Working               // on the real clock
	Ahead                 // the program's clock has skipped
)

// Change is a write, a request or a publish that a program is about to make.
type Change struct {
	moment.Moment
	Data       []byte
	Operations []operation.Operation // which a send completes
	Phase      Phase
	Temporary  bool // it goes to a broker, a mock or a server that ends with the test
	InHand     bool // the program is handling one of the test's messages
	// First is set while the program handles the test's first message. The clock may have skipped to a worker's
	// first poll, and whatever the worker overwrites now is its usual work.
	First bool
}

// Sandbox is a private world; see sandbox.Sandbox.
type Sandbox interface {
	Holds(server string) (inside, copied bool)
}

// Config describes a test.
type Config struct {
	Began time.Time
	// Ours reports whether a text mentions a message of this test or of an earlier test.
	Ours    func(text string) bool
	Message string // the template
	// Locate returns a probe with which mqlab can log in to a database of the program.
	Locate func(ctx context.Context, server string, op operation.Operation) (scenario.Probe, bool)
	// Disposable lets every change through. The guard still learns which texts a report must not show.
	Disposable bool
	Sandbox    Sandbox
	Earlier    Usual // from the earlier runs
}

// Guard watches the changes to the user's stores. Its methods are safe for concurrent use.
type Guard struct {
	Config
	Older *older.Catalog

	mu          sync.Mutex
	databases   map[address]*older.Database // nil for one that cannot be read
	files       map[string]bool             // whether each has content from before the test
	examined    map[string]bool             // the files that may be SQLite databases
	unread      bool                        // the program uses a database that mqlab cannot read
	uncommitted map[address][]edit          // by connection
	habits      habits
	exports     exports
}

// New returns the guard of a test.
func New(c Config) *Guard {
	catalog := older.New(c.Ours, c.Message)
	return &Guard{
		Config: c, Older: catalog, databases: map[address]*older.Database{}, files: map[string]bool{}, examined: map[string]bool{},
		uncommitted: map[address][]edit{}, habits: newHabits(c.Earlier), exports: newExports(catalog),
	}
}

// Usual returns what the next run should know.
func (g *Guard) Usual() Usual {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.habits.clone()
}

// Check must see the changes of all phases, because it learns from those on the real clock. early names a change
// that must wait for the real time. After an error, the change must not happen at all.
func (g *Guard) Check(ctx context.Context, c Change) (early string, err error) {
	if telemetry := c.Datagram || c.Verb == moment.Send && c.Log; telemetry || c.Verb == moment.Push {
		return "", nil
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if c.Temporary {
		g.noteExport(c)
	}
	if c.Verb != moment.Send {
		g.learnFile(ctx, c)
		return "", nil
	}
	inside, copied := g.Sandbox.Holds(c.Target)
	if copied {
		g.learnServer(ctx, c)
	}
	if inside || c.Temporary {
		return "", nil
	}
	if early, err = g.checkServer(ctx, c); g.Disposable {
		return "", nil
	}
	return early, err
}

func (g *Guard) noteExport(c Change) {
	note := func(text, to string, isMessage bool) {
		if c.Numbers == nil && !g.Ours(text) {
			g.exports.add(export{text: text, to: to, isMessage: isMessage})
		}
	}
	if c.Verb == moment.Publish {
		note(string(c.Data), "mqlab's broker", true)
	}
	for _, op := range c.Operations {
		if acts(op) {
			note(op.Text+" "+strings.Join(op.Args, " "), c.Target, isCall(op))
		}
	}
}
