package discover

import (
	"cmp"
	"context"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/mock"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/protect/harm"
)

// guard protects the user's data during a survey, whose broker is as temporary as a test's.
type guard struct {
	*harm.Guard
	stores *store.Stores
	fence  *launch.Fence
	wrote  atomic.Bool // the program has changed some data

	diary diary

	mu      sync.Mutex
	stopped error
}

func (p Program) newGuard() *guard {
	earlier := probe.NewMatcher(&scenario.Scenario{Message: p.Message})
	for _, number := range harm.SentNumbers(p.State) {
		earlier.Add(number)
	}
	c := store.Config{Env: slices.Concat(os.Environ(), p.Env)}
	for _, text := range p.Probes() {
		if parsed, err := scenario.ParseProbe(text); err == nil { // the test reports a wrong probe
			c.Probes = append(c.Probes, parsed)
		}
	}
	g := &guard{stores: store.New(c), fence: p.Fence}
	g.Guard = harm.New(harm.Config{
		Began: time.Now(), Locate: g.stores.Locate, Disposable: p.Disposable, Sandbox: p.box, Message: p.Message,
		Ours: func(text string) bool { return earlier.Find([]byte(text)) != nil },
	})
	return g
}

// start starts the program, and kills it before a change that would do harm.
func (g *guard) start(ctx context.Context, l *launch.Launcher, o launch.Options) (process launch.Process, err error) {
	var namer moment.Namer
	o.Answered = func(m moment.Moment, data []byte) {
		g.mu.Lock()
		defer g.mu.Unlock()
		namer.Answer(m, data)
	}
	o.Change = func(m moment.Moment, data []byte) {
		g.mu.Lock()
		defer g.mu.Unlock()
		m, ops := namer.Describe(m, data)
		g.stores.Note(m, data, ops, false)
		g.diary.changed(m)
		if m.Changes() && !m.Datagram && !strings.HasPrefix(m.Target, mock.Prefix) {
			g.wrote.Store(true)
		}
		if _, err := g.Check(ctx, harm.Change{Moment: m, Data: data, Operations: ops, Temporary: g.temporary(m)}); err != nil {
			g.stopped = cmp.Or(g.stopped, err)
			process.Kill()
		}
	}
	g.mu.Lock() // the first change waits for the process
	defer g.mu.Unlock()
	process, err = l.Start(ctx, o)
	return process, err
}

func (g *guard) temporary(m moment.Moment) bool {
	return m.Verb == moment.Send && (strings.HasPrefix(m.Target, mock.Prefix) || g.fence != nil && g.fence.Serves(m.Target))
}

func (g *guard) err() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.stopped
}

// Published makes the guard see what goes to the survey's broker.
func (w *watcher) Published(ctx context.Context, all []wire.Publication) error {
	for _, p := range all {
		w.guard.diary.changed(moment.Moment{Verb: moment.Publish, Target: p.To})
		publish := harm.Change{Moment: moment.Moment{Verb: moment.Publish}, Data: wire.Unzipped(p.Body), Temporary: true}
		if _, err := w.guard.Check(ctx, publish); err != nil {
			return err
		}
	}
	return nil
}
