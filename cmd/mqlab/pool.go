package main

import (
	"bytes"
	"context"
	"os"
	"sync"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/interactive"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/compose/database"
	"github.com/mqlab/mqlab/compose/native"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/runner"
)

// pool holds the brokers of a `mqlab run`. Labs of the same product share a broker, which is
// opened on first use and reopened if it dies. A lab that acts on the broker's process gets a
// dedicated broker.
type pool struct {
	app     *app
	opener  *compose.Opener
	choices []compose.Choice
	flags   runFlags
	several bool // there are several runs, so their steps are not shown

	mu     sync.Mutex
	shared map[string]*shared // by product
}

func (a *app) newPool(opener *compose.Opener, choices []compose.Choice, f runFlags, jobs []job) *pool {
	needsProcess := f.keep || len(jobs) != 1 || jobs[0].lab.Scenario.OwnBroker()
	if !needsProcess {
		opener.Providers[compose.Embedded] = native.InProcess{}
	}
	return &pool{app: a, opener: opener, choices: choices, flags: f, several: len(jobs) > 1, shared: map[string]*shared{}}
}

// shared is the broker shared by the labs of a product.
type shared struct {
	mu     sync.Mutex // held while the broker is being opened
	runner *runner.Runner
	err    error // the start-up error; the start is not retried
}

// take returns a runner for the lab, but never exclude, whose broker has died. The caller must
// call done after the run.
func (p *pool) take(ctx context.Context, l *labs.Lab, exclude *runner.Runner) (r *runner.Runner, done func(), err error) {
	if l.Scenario.OwnBroker() {
		control, err := p.opener.OpenOwn(ctx, l.Product, p.choices)
		if err != nil {
			return nil, nil, err
		}
		return p.runner(l.Product, control), func() {
			if p.flags.keep {
				p.app.say("the broker of %s is not kept: the lab used a dedicated broker", l.ID)
			}
			p.app.mention(control.Release())
		}, nil
	}
	p.mu.Lock()
	s := p.shared[l.Product]
	if s == nil {
		s = &shared{}
		p.shared[l.Product] = s
	}
	p.mu.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	brokerDied := s.runner != nil && (s.runner == exclude || died(s.runner.Control))
	if brokerDied {
		p.app.mention(s.runner.Control.Release())
		s.runner = nil
	}
	if s.runner == nil && s.err == nil {
		s.runner, s.err = p.open(ctx, l.Product)
	}
	return s.runner, func() {}, s.err
}

// goneTimeout limits the wait for a broker's exit, which may be reported after its connections
// have closed.
const goneTimeout = 2 * time.Second

// gone reports whether a broker has died, after a connection was lost. An adopted broker
// always counts as gone, because reopening checks the broker again.
func gone(c brokers.Control) bool {
	if c.Origin().Adopted {
		return true
	}
	select {
	case <-c.Died():
		return true
	case <-time.After(goneTimeout):
		return false
	}
}

func died(c brokers.Control) bool {
	select {
	case <-c.Died():
		return true
	default:
		return false
	}
}

// open opens a shared broker and removes the leftovers of killed runs.
func (p *pool) open(ctx context.Context, product string) (*runner.Runner, error) {
	control, err := p.opener.Open(ctx, product, p.choices)
	if err != nil {
		return nil, err
	}
	r := p.runner(product, control)
	n, err := r.Sweep(ctx)
	p.app.mention(err)
	if n > 0 {
		p.app.say("removed the leftovers of %d killed run(s) from the broker", n)
	}
	return r, nil
}

func (p *pool) runner(product string, control brokers.Control) *runner.Runner {
	known, _ := productNamed(product)
	r := &runner.Runner{Driver: known.driver, Control: control, Program: p.opener.Program, Env: roleEnv(), Root: p.flags.runs, State: p.opener.State, Kept: p.flags.keep,
		Database: openDatabase, NoDatabase: noDatabase, Timeout: p.flags.timeout, Version: version, Client: clientVersion(known.client)}
	if !p.several {
		h := interactive.Prompt{Program: p.opener.Program, Note: p.app.say}
		if at := control.Origin(); known.compose.Page != nil && !at.Simulated() {
			h.Page = known.compose.Page(at.Address)
		}
		r.Watch, r.Hand = p.app.watch, h.Ask
	}
	return r
}

// close stops the shared brokers, or leaves them running with --keep.
func (p *pool) close(ctx context.Context) {
	for product, s := range p.shared {
		if s.runner == nil {
			continue
		}
		if p.flags.keep && ctx.Err() == nil {
			k, _, err := p.opener.Keep(ctx, s.runner.Control)
			p.app.mention(err)
			if k != nil {
				p.app.say("%s is still running: %s (stop it with mqlab broker down %s)\n%s", product, k.Shown(), product, endpoints(p.opener, k))
				continue
			}
		}
		p.app.mention(s.runner.Control.Release())
	}
}

// openDatabase connects to the database named in the environment, or starts a database for the run.
func openDatabase(ctx context.Context, name, prefix string) (runner.Database, error) {
	d, err := database.Open(ctx, name, os.Getenv(labs.EnvDatabase(name)), prefix)
	return runner.Database(d), err
}

func noDatabase(name string) string {
	if os.Getenv(labs.EnvDatabase(name)) != "" {
		return ""
	}
	if why := database.Missing(name); why != "" {
		return why + ", and " + labs.EnvDatabase(name) + " is not set"
	}
	return ""
}

// roleEnv returns mqlab's environment without the variables that select a broker.
func roleEnv() []string {
	var env []string
	for _, kv := range os.Environ() {
		if name, _, _ := bytes.Cut([]byte(kv), []byte("=")); string(name) != compose.EnvChoice && string(name) != labs.EnvBroker {
			env = append(env, kv)
		}
	}
	return env
}
