// Package harm finds the changes by which a program under test could damage data that is older than the test.
// That can happen in three ways:
//
//   - Its clock runs ahead, so it deletes sessions or bills customers that are not due for days. A doubtful change
//     counts as harmful, because a false alarm only makes the test wait in real time.
//   - It hands older work to a broker, a mock or a server that ends with the test, and marks that work as done.
//   - It rewrites a file, and a crash leaves that file empty. The guard keeps a copy.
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

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/operation"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/internal/protect/older"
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

	private bool // it stays in a sandbox
	copied  bool // its target there may have a copy of the user's data
}

// Sandbox is a private world; see sandbox.Sandbox.
type Sandbox interface {
	Holds(server string) (inside, copied bool)
}

// In returns the change as it happens in a sandbox, which may be nil. Only a request to a server outside can do harm.
func (c Change) In(s Sandbox) Change {
	switch {
	case s == nil, c.Verb == moment.Publish:
	case c.Verb == moment.Send:
		c.private, c.copied = s.Holds(c.Target)
	default:
		c.private, c.copied = true, true
	}
	return c
}

// Config describes a test.
type Config struct {
	Began time.Time
	// Ours reports whether a text mentions a message of this test or of an earlier test.
	Ours    func(text string) bool
	Message string // the template
	// Locate returns a probe with which mqlab can log in to a database of the program.
	Locate func(ctx context.Context, server string, op operation.Operation) (labs.Probe, bool)
	// Disposable lets every change through. The guard still learns which texts a report must not show.
	Disposable bool
	State      string                // the state folder, which gets the copies of files; empty in a container
	Warn       func(sentence string) // may be nil
}

// Guard watches the changes to the user's stores. Its methods are safe for concurrent use.
type Guard struct {
	Config
	Older *older.Catalog

	mu          sync.Mutex
	databases   map[address]*older.Database // nil for one that cannot be read
	sqlite      map[string]*sqlite          // by path
	files       map[string]bool             // whether each has content from before the test
	examined    map[string]bool             // the files that LearnFiles has seen
	unread      bool                        // the program uses a database that mqlab cannot read
	uncommitted map[address][]edit          // by connection
	habits      habits
	exports     exports
	copies      copies
	learner     *Guard // sees the changes to the copies in a sandbox
}

// New returns the guard of a test.
func New(c Config) *Guard {
	g := withCatalog(c, older.New(c.Ours, c.Message))
	c.Disposable, c.Warn = true, func(string) {}
	g.learner = withCatalog(c, g.Older)
	return g
}

func withCatalog(c Config, catalog *older.Catalog) *Guard {
	return &Guard{
		Config: c, Older: catalog,
		databases: map[address]*older.Database{}, sqlite: map[string]*sqlite{}, files: map[string]bool{}, examined: map[string]bool{},
		uncommitted: map[address][]edit{}, habits: newHabits(), exports: newExports(catalog), copies: copies{state: c.State, of: map[string]string{}},
	}
}

// Check must see the changes of all phases, because it learns from those on the real clock. early names a change
// that must wait for the real time. After an error, the change must not happen at all.
func (g *Guard) Check(ctx context.Context, c Change) (early string, err error) {
	if telemetry := c.Datagram || c.Verb == moment.Send && c.Log; telemetry || c.Verb == moment.Push {
		return "", nil
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if c.copied { // a report must not show the copied rows either
		seen := c
		seen.Temporary, seen.private = false, false
		_, _ = g.learner.check(ctx, seen) // lets every change through
	}
	return g.check(ctx, c)
}

func (g *Guard) check(ctx context.Context, c Change) (early string, err error) {
	switch {
	case c.Temporary:
		g.noteExport(c)
	case c.private:
	case c.Verb == moment.Publish:
		early = g.checkPublish(c)
	case c.Verb == moment.Send:
		early, err = g.checkServer(ctx, c)
	case c.Provisional || c.Commits():
		early, err = g.checkSQLite(ctx, c)
	case c.From != "":
		early, err = g.checkRename(c)
	default:
		early, err = g.checkFile(c)
	}
	if g.Disposable {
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
