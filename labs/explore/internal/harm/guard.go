// Package harm finds the changes by which a program whose clock runs ahead could destroy data that is older
// than the test. The typical case is a clean-up that deletes sessions which are not due for days.
//
// A doubtful change counts as harmful, because a false alarm only makes the test wait in real time.
package harm

import (
	"context"
	"strings"
	"sync"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/operation"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/probe"
)

// Phase is the state of the test in which a program makes a change.
type Phase int

// The phases.
const (
	Starting Phase = iota // on the real clock, before the first message
	Working               // on the real clock
	Ahead                 // the program's clock has skipped
)

// Change is a change that a program is about to make.
type Change struct {
	moment.Moment
	Data       []byte
	Operations []operation.Operation // which a send completes
	Phase      Phase
	// First is set while the program handles the test's first message. The clock may have skipped to a worker's
	// first poll, and whatever the worker overwrites now is its usual work.
	First bool
}

// Guard watches the changes to the user's stores. Its methods are safe for concurrent use.
type Guard struct {
	began time.Time
	ours  func(text string) bool

	mu          sync.Mutex
	inventories []inventory
	habits      map[string]*habits // by server
	old         map[string]bool    // the files that have old content, although the program has written to them
	databases   map[string]*sqlite // by path
}

// New returns the guard of a test. ours reports whether a text mentions a message of this test or of an
// earlier test.
func New(began time.Time, ours func(text string) bool) *Guard {
	return &Guard{began: began, ours: ours, habits: map[string]*habits{}, old: map[string]bool{}, databases: map[string]*sqlite{}}
}

// TakeStock notes which tables in the database of a probe hold old data. Call it before time skips.
// If a database cannot be read, all its tables are taken to hold such data.
func (g *Guard) TakeStock(ctx context.Context, p labs.Probe) {
	old := map[string]bool{}
	scope, err := probe.Walk(ctx, p, func(table, row string) bool {
		if g.ours(row) {
			return true
		}
		old[strings.ToLower(table)] = true
		return false
	})
	if err == nil {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.inventories = append(g.inventories, inventory{scope, p.Reads, old})
	}
}

// Check returns the name of a change that may do harm, or "". It must see the changes of all phases, because
// it learns from those on the real clock.
func (g *Guard) Check(ctx context.Context, c Change) string {
	g.mu.Lock()
	defer g.mu.Unlock()
	switch {
	case c.Verb == moment.Send:
		return g.checkServer(c)
	case c.Verb == moment.Push:
		return ""
	case c.Provisional || c.Commits():
		return g.checkSQLite(ctx, c)
	}
	return g.checkFile(c)
}
