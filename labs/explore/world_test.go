package explore

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/history"
)

// world is a queue, a database and a launcher in memory. Under testing/synctest its programs take no time.
type world struct {
	start  func(*fakeProcess) // runs at each start, before the subscription; may be nil
	handle func(p *fakeProcess, id string)

	mu      sync.Mutex
	queue   []*wire.Delivery
	tables  map[string][]string
	running []*fakeProcess
	next    int64
	err     error // of the source
}

func (w *world) locked(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f()
}

func (w *world) rows(table string) (rows []string) {
	w.locked(func() { rows = slices.Clone(w.tables[table]) })
	return rows
}

func (w *world) read(_ context.Context, p labs.Probe) ([]string, error) { return w.rows(p.Target), nil }

func (w *world) reserve(count int64) (int64, error) {
	w.next += count
	return 1000 + w.next - count, nil
}

// fakeSource is the queue of a world.
type fakeSource struct{ *world }

func (fakeSource) Traits() history.Traits {
	return history.Traits{Name: "orders", Gone: history.Dropped, Declared: true}
}

func (s fakeSource) Send(_ context.Context, message sources.Parcel) error {
	s.locked(func() { s.queue = append(s.queue, &wire.Delivery{Body: message.Body}) })
	return nil
}

func (s fakeSource) Pending(context.Context) (p sources.Pending, _ error) {
	s.locked(func() { p.Messages = len(s.queue) > 0 })
	return p, nil
}

func (s fakeSource) Err() (err error) {
	s.locked(func() { err = s.err })
	return err
}

func (fakeSource) Prepare(context.Context) error                           { return nil }
func (fakeSource) Ready(wire.Subscription) (bool, error)                   { return true, nil }
func (fakeSource) Locate(sources.Trace) (_ history.Place, _ time.Duration) { return }
func (fakeSource) AfterDeath(context.Context, sources.Proxy) error         { return nil }
func (fakeSource) Close(context.Context)                                   {}

// fakeLauncher starts the programs of a world.
type fakeLauncher struct {
	Launcher // has the methods that these tests do not reach
	*world
}

func (l fakeLauncher) Start(ctx context.Context, o launch.Options) (launch.Process, error) {
	p := &fakeProcess{world: l.world, options: o, done: make(chan struct{})}
	p.ctx, p.kill = context.WithCancel(ctx)
	l.locked(func() { l.running = append(l.running, p) })
	go p.run() // ends when the engine stops the process
	return p, nil
}

// Sever ends the programs, like a client that does not reconnect.
func (l fakeLauncher) Sever() int {
	l.locked(func() {
		for _, p := range l.running {
			p.kill()
		}
	})
	return 1
}

func (fakeLauncher) Tracing() error                { return nil }
func (fakeLauncher) Port() int                     { return 1 }
func (fakeLauncher) Accepted() int                 { return 1 }
func (fakeLauncher) Learned() int                  { return 0 }
func (fakeLauncher) Guess() bool                   { return false }
func (fakeLauncher) Distrusted() bool              { return false }
func (fakeLauncher) Outsider() bool                { return false }
func (fakeLauncher) Away(bool)                     {}
func (fakeLauncher) Sought() int                   { return 0 }
func (fakeLauncher) Unmocked() error               { return nil }
func (fakeLauncher) Foreign() []uint16             { return nil }
func (fakeLauncher) Denied() []uint16              { return nil }
func (fakeLauncher) Drained(context.Context) error { return nil }
func (fakeLauncher) Closed(context.Context) error  { return nil }
func (fakeLauncher) Flush()                        {}
func (fakeLauncher) Close()                        {}

// fakeProcess is an instance with a single thread and a prefetch of 1. After a kill its actions have no effect.
type fakeProcess struct {
	launch.Process // as above
	world          *world
	options        launch.Options
	ctx            context.Context
	kill           context.CancelFunc
	done           chan struct{}
	inHand         *wire.Delivery
	ignoresSignals bool
	computes       atomic.Bool
}

func (p *fakeProcess) run() {
	defer close(p.done)
	if p.world.start != nil {
		p.world.start(p)
	}
	if p.ctx.Err() == nil {
		p.options.Watcher.Subscribed(wire.Subscription{To: "orders", Prefetch: 1})
	}
	for p.sleep(time.Millisecond) {
		p.world.locked(func() {
			if p.inHand == nil && len(p.world.queue) > 0 {
				p.inHand, p.world.queue = p.world.queue[0], p.world.queue[1:]
			}
		})
		if d := p.inHand; d != nil && p.options.Watcher.Delivered(p.ctx, d) == nil {
			p.world.handle(p, string(d.Body))
		}
	}
	if d := p.inHand; d != nil {
		again := &wire.Delivery{Body: d.Body, Redelivered: "true"}
		p.world.locked(func() { p.world.queue = slices.Insert(p.world.queue, 0, again) })
	}
}

// sleep reports whether the process is still alive after a pause.
func (p *fakeProcess) sleep(d time.Duration) bool {
	select {
	case <-p.ctx.Done():
	case <-time.After(d):
	}
	return p.ctx.Err() == nil
}

func (p *fakeProcess) has(table, id string) bool { return slices.Contains(p.world.rows(table), id) }

func (p *fakeProcess) insert(table, id string) {
	if p.ctx.Err() == nil {
		p.options.Change(moment.Moment{Verb: "write", Target: table, Text: id, Thread: 1}, []byte(id))
	}
	if p.ctx.Err() == nil {
		p.world.locked(func() { p.world.tables[table] = append(p.world.tables[table], id) })
	}
}

// store is idempotent work.
func (p *fakeProcess) store(table, id string) {
	if !p.has(table, id) {
		p.insert(table, id)
	}
}

func (p *fakeProcess) ack() {
	forward := func() error {
		p.inHand = nil
		return nil
	}
	if p.ctx.Err() == nil && p.options.Watcher.Acknowledged(p.ctx, []*wire.Delivery{p.inHand}, nil, forward) != nil {
		p.kill()
	}
}

func (p *fakeProcess) Signal(syscall.Signal, bool) {
	ignores := false
	if p.world.locked(func() { ignores = p.ignoresSignals }); !ignores {
		p.kill()
	}
}

func (p *fakeProcess) Kill()                     { p.kill() }
func (p *fakeProcess) Done() <-chan struct{}     { return p.done }
func (*fakeProcess) PID() int                    { return 1 }
func (*fakeProcess) Exit() (int, syscall.Signal) { return 1, 0 }
func (*fakeProcess) Refused() error              { return nil }
func (p *fakeProcess) Idle() (idle, alone bool)  { return !p.computes.Load(), true }
func (*fakeProcess) Handles(syscall.Signal) bool { return false }
func (*fakeProcess) Forked(time.Time) bool       { return false }
func (*fakeProcess) Queried() time.Time          { return time.Time{} }
func (*fakeProcess) Mapped() []string            { return nil }

var errSourceDied = errors.New("the source has died")
