// Package instance starts and stops the instances of the program, as its platform would.
package instance

import (
	"context"
	"strconv"
	"time"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/tracer"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/run/loop"
	"github.com/mqlab/mqlab/servicetest/run/output"
	"github.com/mqlab/mqlab/servicetest/sources"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Launcher starts the instances of the program behind a proxy; see launch.Launcher.
type Launcher interface {
	ledger.Proxy
	sources.Proxy
	Accepted() int
	Start(ctx context.Context, o launch.Options) (launch.Process, error)
	Port() int
	Learned() int
	Guess() bool
	Distrusted() bool
	Denied() []uint16
	Foreign() []uint16
	Sought() int
	Unmocked() error
	Forsake() int
	Flush()
	Close()
}

// Supervisor runs one instance, and for some faults two.
type Supervisor struct {
	Command []string
	Group   string // in which the program is expected to read a topic
	Open    func(context.Context, wire.Watcher) (Launcher, error)
	Clock   *clock.Clock
	Loop    *loop.Loop
	Ledger  *ledger.Ledger
	Source  sources.Source
	Profile *history.Profile
	Hide    output.Filter
	Known   Knowledge
	// IsAtRest reports whether the instances so far have left nothing for the next one to take up.
	IsAtRest func(context.Context) bool

	launcher  Launcher
	latest    *ledger.Instance
	other     *ledger.Instance
	relay     []string
	stacks    *launch.Stacks
	exits     int // how often an instance has ended by itself
	lastEnd   string
	loading   time.Duration
	connected int // the connections before the latest start
}

// Latest returns the instance that started last.
func (s *Supervisor) Latest() *ledger.Instance { return s.latest }

// Other returns an earlier instance that a fault keeps running, or nil.
func (s *Supervisor) Other() *ledger.Instance { return s.other }

// Exits returns how often an instance has ended by itself.
func (s *Supervisor) Exits() int { return s.exits }

// LastEnd returns the last line and the exit status of the latest instance that ended by itself.
func (s *Supervisor) LastEnd() string { return s.lastEnd }

// Ending describes how an instance has ended. It needs the lock.
func (s *Supervisor) Ending(i *ledger.Instance) string { return s.Hide.Ending(i) }

// Connections counts the program's connections to the proxy so far.
func (s *Supervisor) Connections() int { return s.launcher.Accepted() }

// Relay leads the connections of the next instances to some servers through mqlab.
func (s *Supervisor) Relay(servers []string) { s.relay = servers }

// ReadStacks has the next instances run without a relay, and reads their stacks.
func (s *Supervisor) ReadStacks(stacks *launch.Stacks) { s.relay, s.stacks = nil, stacks }

// Knowledge holds the obstacles that a first start has met.
type Knowledge struct {
	HasStarted  bool     // in an earlier run
	NeedsQueue  bool     // the program expects its queue to exist
	BrokerPorts []uint16 // at which it has looked for its broker
}

// portLearner is a launcher that finds out at which ports a program expects its broker.
type portLearner interface {
	BrokerPorts() []uint16
	UsedPort() uint16
	ExpectBrokerAt(ports []uint16)
}

// Knowledge returns what the next run should know.
func (s *Supervisor) Knowledge() Knowledge {
	k := Knowledge{HasStarted: s.launcher != nil, NeedsQueue: s.Known.NeedsQueue}
	if l, learns := s.launcher.(portLearner); learns {
		k.BrokerPorts = l.BrokerPorts()
	}
	return k
}

// Connect prepares the source and opens the proxy.
func (s *Supervisor) Connect(ctx context.Context) error {
	if err := launch.CheckCommand(s.Command); err != nil {
		return history.Obstacle{Err: err}
	}
	if err := s.Source.Prepare(ctx); err != nil {
		return err
	}
	if s.Known.NeedsQueue {
		if err := s.Source.(sources.Creator).Create(ctx); err != nil {
			return err
		}
	}
	return ledger.Read(s.Ledger, func(r *ledger.Records) error { // a connection can arrive at once
		launcher, err := s.Open(ctx, s.Ledger.Watcher(nil))
		if err != nil {
			return history.Obstacle{Err: err}
		}
		s.launcher, r.Proxy = launcher, launcher
		if l, learns := launcher.(portLearner); learns {
			l.ExpectBrokerAt(s.Known.BrokerPorts)
		}
		return nil
	})
}

// Start starts an instance and does not wait for its subscription.
func (s *Supervisor) Start(ctx context.Context) error {
	if err := ledger.ContactOf(s.Ledger).Forbidden; err != nil {
		return history.Obstacle{Err: err}
	}
	s.connected = s.Connections()
	i := &ledger.Instance{Relayed: s.relay != nil, Stacks: s.stacks}
	o := s.options(ctx, s.Ledger.Watcher(i))
	err := ledger.Read(s.Ledger, func(r *ledger.Records) error { // the instance's first moment waits for the lock
		process, err := s.launcher.Start(ctx, o)
		if err != nil {
			return err
		}
		s.latest, i.Process = i, process
		r.Started(i)
		r.Note(i, "started", "pid", strconv.Itoa(process.PID()), "port", strconv.Itoa(s.launcher.Port()))
		return nil
	})
	if err != nil {
		return history.Obstacle{Err: err}
	}
	return nil
}

func (s *Supervisor) options(ctx context.Context, w ledger.Watcher) launch.Options {
	o := launch.Options{
		Command:  s.Command,
		Output:   w,
		Watcher:  w,
		Relay:    s.relay,
		Away:     w.Away,
		Stacks:   s.stacks,
		Fork:     s.fork(ctx),
		Listen:   w.Listening,
		Answered: w.Answered,
		Reading:  w.Reading,
		Locking:  w.Locking,
		Change:   func(m moment.Moment, data []byte) { w.Changed(ctx, m, data) },
	}
	if s.Profile.Source.Jobs {
		o.Received = func(m moment.Moment, data []byte) { w.Received(ctx, m, data) }
	}
	return o
}

// fork says how the next instance may start. A fork remembers the seeds, the process ID and the time of an earlier start,
// which could mislead it about the work of another instance. So a second instance and the successor of a crash are real.
func (s *Supervisor) fork(ctx context.Context) launch.Fork {
	f := launch.ForkOf(ctx)
	if f.From == nil || s.latest == nil {
		return f
	}
	retired := ledger.Read(s.Ledger, func(*ledger.Records) bool { return s.latest.Retiring && s.latest.Reaped })
	if retired && s.other == nil && s.stacks == nil && s.IsAtRest(ctx) {
		f.Age = tracer.Stale
		return f
	}
	return launch.Fork{}
}

// StartSecond starts an instance beside the running one.
func (s *Supervisor) StartSecond(ctx context.Context) error {
	s.other = s.latest
	return s.Start(ctx)
}

// KeepRunning restarts a program that has ended, and reports whether it had ended by itself. The longer the program
// has stalled, the longer is the pause between two starts.
func (s *Supervisor) KeepRunning(ctx context.Context, stalled time.Duration) (ended bool, err error) {
	if err := s.ReapOther(ctx); err != nil {
		return false, err
	}
	i := s.latest
	switch {
	case !i.Ended():
		return false, nil
	case i.Reaped:
		return false, s.Start(ctx)
	case s.Clock.Since(i.Started) < timing.RestartPause(stalled):
		return false, nil
	}
	var killed, stopping, justStruck bool
	s.Ledger.With(func(r *ledger.Records) { killed, stopping, justStruck = i.Killed, i.Stopping, r.Current.JustStruck() })
	switch {
	case killed && !justStruck: // no fault is going to restart the program
		return false, s.Reap(ctx)
	case killed, stopping: // the fault has struck since the caller last looked
		return false, nil
	}
	s.Ledger.With(func(r *ledger.Records) {
		r.Note(i, "ended", "exit", launch.Ending(i.Process))
		s.exits, s.lastEnd = s.exits+1, s.Hide.Ending(i)
	})
	if err := s.Source.AfterDeath(ctx, s.launcher); err != nil {
		return true, err
	}
	return true, s.Start(ctx)
}

// Evict drops the program's connections and its membership, as a broker does after a timeout.
func (s *Supervisor) Evict(ctx context.Context) error {
	s.launcher.Forsake()
	s.Ledger.With(func(r *ledger.Records) { r.Contact.Subscribed = false })
	ctx, cancel := context.WithTimeout(ctx, timing.LeaveTimeout)
	defer cancel()
	_, err := s.launcher.Bury(ctx)
	return err
}
