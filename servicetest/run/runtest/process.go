package runtest

import (
	"context"
	"slices"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/wire"
)

// Process is an instance with a single thread and a prefetch of 1. After a kill its actions have no effect.
type Process struct {
	launch.Process // has the methods that no test reaches
	World          *World
	Options        launch.Options
	Ctx            context.Context
	kill           context.CancelFunc
	done           chan struct{}
	InHand         *wire.Delivery
	IgnoresSignals bool
	Computes       atomic.Bool
	fails          atomic.Bool
}

func (p *Process) run() {
	defer close(p.done)
	if p.World.Start != nil {
		p.World.Start(p)
	}
	if p.Ctx.Err() == nil {
		p.Options.Watcher.Subscribed(wire.Subscription{To: "orders", Prefetch: 1})
	}
	for p.Sleep(time.Millisecond) {
		p.World.Locked(func() {
			if p.InHand == nil && len(p.World.Queue) > 0 {
				p.InHand, p.World.Queue = p.World.Queue[0], p.World.Queue[1:]
			}
		})
		if d := p.InHand; d != nil && p.Options.Watcher.Delivered(p.Ctx, d) == nil {
			p.World.Handle(p, string(d.Body))
		}
	}
	if d := p.InHand; d != nil {
		again := &wire.Delivery{Body: d.Body, Redelivered: "true"}
		p.World.Locked(func() { p.World.Queue = slices.Insert(p.World.Queue, 0, again) })
	}
}

// Sleep reports whether the process is still alive after a pause.
func (p *Process) Sleep(d time.Duration) bool {
	select {
	case <-p.Ctx.Done():
	case <-time.After(d):
	}
	return p.Ctx.Err() == nil
}

// Has reports whether a table has a row.
func (p *Process) Has(table, id string) bool { return slices.Contains(p.World.Rows(table), id) }

// Insert adds a row, even if it is there already.
func (p *Process) Insert(table, id string) { p.write(table, id, false) }

// Replace leaves a table with a single row.
func (p *Process) Replace(table, row string) { p.write(table, row, true) }

func (p *Process) write(table, row string, replaces bool) {
	if p.Ctx.Err() == nil {
		p.Options.Change(moment.Moment{Verb: "write", Target: table, Text: row, Thread: 1}, []byte(row))
	}
	failed := p.fails.Swap(false)
	if p.Ctx.Err() == nil && !failed {
		p.World.add(table, row, replaces)
	}
}

// Store is idempotent work.
func (p *Process) Store(table, id string) {
	if !p.Has(table, id) {
		p.Insert(table, id)
	}
}

// Ack acknowledges the message in hand.
func (p *Process) Ack() {
	forward := func() error {
		p.InHand = nil
		return nil
	}
	if p.Ctx.Err() == nil && p.Options.Watcher.Acknowledged(p.Ctx, []*wire.Delivery{p.InHand}, nil, forward) != nil {
		p.Kill()
	}
}

// Signal implements launch.Process.
func (p *Process) Signal(syscall.Signal, bool) {
	ignores := false
	if p.World.Locked(func() { ignores = p.IgnoresSignals }); !ignores {
		p.Kill()
	}
}

// Fail implements launch.Process. The write has no effect, and the program does not notice.
func (p *Process) Fail(int) { p.fails.Store(true) }

// Kill implements launch.Process.
func (p *Process) Kill() { p.kill() }

// Done implements launch.Process.
func (p *Process) Done() <-chan struct{} { return p.done }

// PID implements launch.Process.
func (*Process) PID() int { return 1 }

// Exit implements launch.Process.
func (*Process) Exit() (int, syscall.Signal) { return 1, 0 }

// Refused implements launch.Process.
func (*Process) Refused() error { return nil }

// Idle implements launch.Process.
func (p *Process) Idle() (idle, alone bool) { return !p.Computes.Load(), true }

// Handles implements launch.Process.
func (*Process) Handles(syscall.Signal) bool { return false }

// Forked implements launch.Process.
func (*Process) Forked(time.Time) bool { return false }

// Queried implements launch.Process.
func (*Process) Queried() time.Time { return time.Time{} }

// Mapped implements launch.Process.
func (*Process) Mapped() []string { return nil }

// InBackground calls f every so often until the process ends.
func (p *Process) InBackground(period time.Duration, f func()) {
	go func() {
		for p.Sleep(period) {
			f()
		}
	}()
}
