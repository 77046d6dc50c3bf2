// Package runtest has a fake program with its queue, its database and its clock, for tests in fake time.
package runtest

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/run/instance"
	"github.com/mqlab/mqlab/servicetest/sources"
)

// World is a queue, a database and a launcher in memory. Under testing/synctest its programs take no time.
type World struct {
	Start  func(*Process) // runs at each start, before the subscription; may be nil
	Handle func(p *Process, id string)
	Clock  *Clock // is set only in a private world

	mu      sync.Mutex
	Queue   []*wire.Delivery
	Tables  map[string][]string
	Running []*Process
	Failure error // of the source
}

// Locked calls f while no program uses the world.
func (w *World) Locked(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f()
}

// Rows returns a copy of a table.
func (w *World) Rows(table string) (rows []string) {
	w.Locked(func() { rows = slices.Clone(w.Tables[table]) })
	return rows
}

// Read returns the table that a probe names.
func (w *World) Read(_ context.Context, p scenario.Probe) ([]string, error) {
	return w.Rows(p.Target), nil
}

// source is the queue of a world.
type source struct{ *World }

func (source) Traits() history.Traits {
	return history.Traits{Name: "orders", Gone: history.Dropped, Declared: true}
}

func (s source) Send(_ context.Context, message sources.Parcel) error {
	s.Locked(func() { s.Queue = append(s.Queue, &wire.Delivery{Body: message.Body}) })
	return nil
}

func (s source) Pending(context.Context) (p sources.Pending, _ error) {
	s.Locked(func() { p.Messages = len(s.Queue) > 0 })
	return p, nil
}

func (s source) Err() (err error) {
	s.Locked(func() { err = s.Failure })
	return err
}

func (source) Prepare(context.Context) error                           { return nil }
func (source) Ready(wire.Subscription) (bool, error)                   { return true, nil }
func (source) Locate(sources.Trace) (_ history.Place, _ time.Duration) { return }
func (source) AfterDeath(context.Context, sources.Proxy) error         { return nil }
func (source) Close(context.Context)                                   {}

// launcher starts the programs of a world.
type launcher struct {
	instance.Launcher // has the methods that no test reaches
	World             *World
}

func (l launcher) Start(ctx context.Context, o launch.Options) (launch.Process, error) {
	p := &Process{World: l.World, Options: o, done: make(chan struct{})}
	p.Ctx, p.kill = context.WithCancel(ctx)
	l.World.Locked(func() { l.World.Running = append(l.World.Running, p) })
	go p.run() // ends when the engine stops the process
	return p, nil
}

// Sever ends the programs, like a client that does not reconnect.
func (l launcher) Sever() int {
	l.World.Locked(func() {
		for _, p := range l.World.Running {
			p.Kill()
		}
	})
	return 1
}

func (launcher) Port() int                     { return 1 }
func (launcher) Accepted() int                 { return 1 }
func (launcher) Learned() int                  { return 0 }
func (launcher) Guess() bool                   { return false }
func (launcher) Distrusted() bool              { return false }
func (launcher) Outsider() bool                { return false }
func (launcher) Away(bool)                     {}
func (launcher) Sought() int                   { return 0 }
func (launcher) Unmocked() error               { return nil }
func (launcher) Foreign() []uint16             { return nil }
func (launcher) Denied() []uint16              { return nil }
func (launcher) Drained(context.Context) error { return nil }
func (launcher) Closed(context.Context) error  { return nil }
func (launcher) Flush()                        {}
func (launcher) Close()                        {}

func (w *World) add(table, row string, replaces bool) {
	w.Locked(func() {
		if w.Tables == nil {
			w.Tables = map[string][]string{}
		}
		if replaces {
			delete(w.Tables, table)
		}
		w.Tables[table] = append(w.Tables[table], row)
	})
}

// Source returns the queue.
func (w *World) Source() sources.Source { return source{w} }

// Open returns the launcher.
func (w *World) Open(context.Context, wire.Watcher) (instance.Launcher, error) {
	return launcher{World: w}, nil
}
