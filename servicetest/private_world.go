package servicetest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/sandbox"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/experiment"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/progress"
	"github.com/mqlab/mqlab/servicetest/run"
	"github.com/mqlab/mqlab/servicetest/run/instance"
	"github.com/mqlab/mqlab/servicetest/run/request"
	"github.com/mqlab/mqlab/servicetest/sources"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// privateWorld is the experiment.Sandbox of a real program.
type privateWorld struct {
	*sandbox.Sandbox
	test       Test
	began      time.Time
	shared     *run.Shared
	newNumbers func(count int64) (int64, error) // nil if all runs send the same numbers
}

func (w *privateWorld) Enter(ctx context.Context, use func(context.Context, run.Environment) error) error {
	ctx, leave := w.Context(probe.NotingReads(ctx, w.shared.Probed.Add))
	defer leave()
	ctx, release := connect.Keep(ctx)
	defer release()
	served, stop := w.whileServed(ctx)
	err := use(served, w.environment())
	gone := stop()
	return cmp.Or(w.Check(ctx), gone, err) // the end of a server comes before any error of the run
}

// whileServed returns a context that ends when a server has gone away. stop ends the watch, and returns
// that error even if the server has come back.
func (w *privateWorld) whileServed(ctx context.Context) (_ context.Context, stop func() error) {
	ctx, cancel := context.WithCancel(ctx)
	var gone error
	var watch sync.WaitGroup
	watch.Go(func() {
		defer cancel()
		for ctx.Err() == nil {
			if gone = w.Check(ctx); gone != nil {
				return
			}
			select {
			case <-ctx.Done():
			case <-time.After(timing.CheckServers):
			}
		}
	})
	return ctx, func() error {
		cancel()
		watch.Wait()
		return gone
	}
}

// environment connects a run to the sandbox.
func (w *privateWorld) environment() run.Environment {
	t, sc := w.test, w.test.Lab.Scenario
	if w.Brokers != nil {
		t.Broker, t.Protocol = w.Broker()
	}
	sc.Test = new(*sc.Test)
	sc.Test.Env, t.Setup.Broker = slices.Concat(sc.Test.Env, w.Env()), t.Broker.Origin()
	p := new(instances)
	env := run.Environment{
		Scenario: &sc, Setup: t.Setup, SentWord: history.Word(t.Driver.SentWord()), Clock: timing.System{}, Fence: w.Fence,
		Check: probe.Check, Reserve: w.newNumbers, Earlier: t.earlier, Progress: t.Progress, Hide: t.Hide, Began: w.began, Shared: w.shared,
	}
	if !sc.Test.RealTime {
		p.clock, env.Time = w.Clock(), p
		p.skewed.Store(p.clock)
	}
	supplier := t.topology.Supplier(&sc, t.Driver, func() brokers.Address { return t.Broker.Origin().Address })
	env.Source = sources.OnBroker(sources.Config{
		Scenario: &sc, Driver: t.Driver, Broker: t.Broker, Protocol: t.Protocol, Supplier: supplier, Sends: t.sends,
		Clock: env.Clock, Time: p.clock, Fence: w.Fence, Patience: run.Patience(&sc), Guessed: w.guessed,
		OwnsPort: func() bool { return p.launcher.Port() == t.Protocol.Port },
	})
	env.Open = func(ctx context.Context, watcher wire.Watcher) (instance.Launcher, error) {
		l, err := launch.OpenFor(ctx, sc.Test.Command, supplier.Attach(t.Protocol), t.Broker.Origin().Address.URL(), watcher, sc.Test.Env)
		if err != nil {
			return nil, err
		}
		p.launcher, l.Clock, l.Fence = l, p.clock, w.Fence
		l.Guessed, l.Missed, l.Keys = w.guessed, t.misses.note, moment.KeysNamed(sc.Test.KeyNames)
		l.Spare(probe.Servers(sc.Test)...)
		if err := l.Mock(sc.Test.Mocks); err != nil {
			l.Close()
			return nil, err
		}
		return l, nil
	}
	env.Read = p.read
	env.Call = func(ctx context.Context, f scenario.Fixture, g request.Guide) error {
		return request.Call(ctx, f, sc.Test.Env, punctual{g, p.skewed.Load(), w.Fence})
	}
	return env
}

func (w *privateWorld) guessed(port uint16) {
	w.test.Progress(progress.Progress{Phase: progress.Warning, Name: fmt.Sprintf("no server answers on port %d, so mqlab tries the broker there", port)})
}

func (w *privateWorld) Ahead() time.Duration { return w.Clock().Ahead() }

func (w *privateWorld) Save(ctx context.Context) (experiment.Snapshot, error) {
	saved, err := w.Sandbox.Save(ctx)
	if err != nil {
		return nil, err
	}
	return saved, nil
}

func (w *privateWorld) Restore(ctx context.Context, from experiment.Snapshot, later time.Duration) error {
	return w.Sandbox.Restore(ctx, from.(*sandbox.Snapshot).Later(later))
}

func (w *privateWorld) Clone(ctx context.Context, from experiment.Snapshot, later time.Duration) (experiment.Sandbox, error) {
	box, err := from.(*sandbox.Snapshot).Later(later).Open(ctx, w.Config)
	if err != nil {
		return nil, err
	}
	clone := *w
	clone.Sandbox = box
	return &clone, nil
}

func (w *privateWorld) FillCaches()                        { w.Caches.Fill() }
func (w *privateWorld) GiveUpCaches(lastWords string) bool { return w.Caches.GiveUp(lastWords) }
func (w *privateWorld) MovePorts(move bool)                { w.MovesPorts = move }

// Refusals rules out SAFE for a program that was kept from a part of its work, or whose timers may not have fired.
func (w *privateWorld) Refusals() (gaps []history.Gap) {
	for _, place := range w.Refused() {
		gaps = append(gaps, history.Gap{Place: place, Why: "the sandbox has refused it"})
	}
	if err := w.Immovable(); err != nil && !w.Test.RealTime {
		gaps = append(gaps, history.Gap{Place: history.LateWork, Why: "the program's clock cannot be moved: " + err.Error()})
	}
	return gaps
}
