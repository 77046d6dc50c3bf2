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
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/runner"
)

// pool has the brokers of one `mqlab run`. Labs of a product share one, which is
// opened for the first of them and again when it has died; a lab that does
// something to its broker's process gets one of its own.
type pool struct {
	app     *app
	opener  *compose.Opener
	choices []compose.Choice
	flags   runFlags
	several bool // runs, which then do not show their steps

	mu     sync.Mutex
	shared map[string]*shared // by product
}

// shared is the broker that the labs of one product share.
type shared struct {
	mu     sync.Mutex // held while it is opened
	runner *runner.Runner
	err    error // why there is none; nobody tries again
}

// take returns a runner for a lab, another one than but, whose broker is gone.
// The caller calls done after the run.
func (p *pool) take(ctx context.Context, l *labs.Lab, but *runner.Runner) (r *runner.Runner, done func(), err error) {
	if l.Scenario.OwnBroker() {
		control, err := p.opener.OpenOwn(ctx, l.Product, p.choices)
		if err != nil {
			return nil, nil, err
		}
		return p.runner(l.Product, control), func() {
			if p.flags.keep {
				p.app.say("the broker of %s is not kept: it was this lab's own", l.ID)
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
	if s.runner != nil && (s.runner == but || died(s.runner.Control)) {
		p.app.mention(s.runner.Control.Release())
		s.runner = nil
	}
	if s.runner == nil && s.err == nil {
		s.runner, s.err = p.open(ctx, l.Product)
	}
	return s.runner, func() {}, s.err
}

// goneTimeout bounds the news that a broker's process has ended, which may come
// after the end of its connections.
const goneTimeout = 2 * time.Second

// gone reports whether a broker that lost a connection is gone. One that mqlab
// did not start is asked again when it is opened.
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

// open opens a shared broker and removes what killed runs have left on it.
func (p *pool) open(ctx context.Context, product string) (*runner.Runner, error) {
	control, err := p.opener.Open(ctx, product, p.choices)
	if err != nil {
		return nil, err
	}
	r := p.runner(product, control)
	n, err := r.Sweep(ctx)
	p.app.mention(err)
	if n > 0 {
		p.app.say("removed what %d killed run(s) had left on the broker", n)
	}
	return r, nil
}

func (p *pool) runner(product string, control brokers.Control) *runner.Runner {
	known, _ := productNamed(product)
	r := &runner.Runner{Driver: known.driver, Control: control, Program: p.opener.Program, Env: roleEnv(), Root: p.flags.runs, State: p.opener.State, Kept: p.flags.keep,
		Database: openDatabase, NoDatabase: noDatabase, Timeout: p.flags.timeout, Version: version, Client: clientVersion(known.client)}
	if !p.several {
		h := interactive.Hand{Program: p.opener.Program, Note: p.app.say}
		if at := control.Origin(); known.compose.Page != nil && !at.Simulated() {
			h.Page = known.compose.Page(at.Address)
		}
		r.Watch, r.Hand = p.app.watch, h.Ask
	}
	return r
}

// close ends the shared brokers, or lets them go on if that was asked for.
func (p *pool) close(ctx context.Context) {
	for product, s := range p.shared {
		if s.runner == nil {
			continue
		}
		if p.flags.keep && ctx.Err() == nil {
			k, _, err := p.opener.Keep(ctx, s.runner.Control)
			p.app.mention(err)
			if k != nil {
				p.app.say("%s goes on: %s (mqlab broker down %s ends it)\n%s", product, k.Shown(), product, where(p.opener, k))
				continue
			}
		}
		p.app.mention(s.runner.Control.Release())
	}
}

// openDatabase takes the one that the environment names, else one of the run's own.
func openDatabase(ctx context.Context, name, prefix string) (runner.Database, error) {
	d, err := database.Open(ctx, name, os.Getenv(labs.EnvDatabase(name)), prefix)
	return runner.Database(d), err
}

func noDatabase(name string) string {
	if os.Getenv(labs.EnvDatabase(name)) != "" {
		return ""
	}
	if why := database.Missing(name); why != "" {
		return why + ", and " + labs.EnvDatabase(name) + " names none"
	}
	return ""
}

// roleEnv is the environment of a role: ours, without what chooses brokers.
func roleEnv() []string {
	var env []string
	for _, kv := range os.Environ() {
		if name, _, _ := bytes.Cut([]byte(kv), []byte("=")); string(name) != compose.EnvChoice && string(name) != labs.EnvBroker {
			env = append(env, kv)
		}
	}
	return env
}
