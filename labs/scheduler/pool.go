package scheduler

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/labs/runner"
	"github.com/mqlab/mqlab/scenario"
)

// Pool holds the brokers of a command. Labs of the same product share a broker, which is opened on
// first use and reopened if it dies. A lab that acts on the broker's process gets a dedicated
// broker. That broker is not shared afterwards, because an idle broker soon uses more CPU time than
// a start. The caller sets all exported fields, and must call Close.
type Pool struct {
	Opener    *compose.Opener // also prints the pool's notes
	Choices   []compose.Choice
	NewRunner func(product string, broker brokers.Control) *runner.Runner
	// Kept announces a shared broker that Close has left running. If Kept is nil, Close stops all brokers.
	Kept func(product string, broker *compose.Kept)
	// Warn receives errors that change no result. The error may be nil.
	Warn func(error)

	mu     sync.Mutex
	shared map[string]*shared // by product
}

// shared is the broker shared by the labs of a product.
type shared struct {
	mu     sync.Mutex // held while the broker is being opened
	runner *runner.Runner
	err    error // the start-up error; the start is not retried
}

// Take returns a runner for a lab. The caller must call done after the run.
func (p *Pool) Take(ctx context.Context, l *scenario.Lab) (r *runner.Runner, done func(), err error) {
	return p.take(ctx, l, nil)
}

// Use calls run with a runner for a lab. run returns an error only if the lab could not start. If
// the broker's death was the reason, Use calls run once more with a new broker.
func (p *Pool) Use(ctx context.Context, l *scenario.Lab, run func(*runner.Runner) error) error {
	lost, err := p.attempt(ctx, l, nil, run)
	if lost != nil {
		_, err = p.attempt(ctx, l, lost, run)
	}
	return err
}

// attempt calls run with a runner other than exclude. lost is the runner used, if its broker died.
func (p *Pool) attempt(
	ctx context.Context, l *scenario.Lab, exclude *runner.Runner, run func(*runner.Runner) error,
) (lost *runner.Runner, err error) {
	r, done, err := p.take(ctx, l, exclude)
	if err != nil {
		return nil, err
	}
	defer done()
	if err = run(r); !errors.Is(err, brokers.ErrConnectionLost) || !gone(r.Control) {
		return nil, err
	}
	if words := brokers.LastWords(r.Control.Log()); words != "" {
		err = fmt.Errorf("%w; the broker is gone, its last log lines: %s", err, words)
	}
	return r, err
}

// openOwn returns a broker for a single lab.
func (p *Pool) openOwn(ctx context.Context, l *scenario.Lab) (brokers.Control, error) {
	if test := l.Scenario.Test; test != nil {
		return p.Opener.OpenForTest(ctx, l.Product, p.Choices, test.Disposable)
	}
	return p.Opener.OpenOwn(ctx, l.Product, p.Choices)
}

// take returns a runner for the lab, but never exclude, whose broker has died. The caller must
// call done after the run.
func (p *Pool) take(ctx context.Context, l *scenario.Lab, exclude *runner.Runner) (r *runner.Runner, done func(), err error) {
	if l.Product == brokers.NoProduct {
		return p.NewRunner(l.Product, brokers.None{}), func() {}, nil
	}
	if l.Scenario.OwnBroker() {
		control, err := p.openOwn(ctx, l)
		if err != nil {
			return nil, nil, err
		}
		return p.NewRunner(l.Product, control), func() {
			if p.Kept != nil {
				p.Opener.Say(fmt.Sprintf("the broker of %s is not kept: the lab used a dedicated broker", l.ID))
			}
			p.Warn(control.Release())
		}, nil
	}
	p.mu.Lock()
	if p.shared == nil {
		p.shared = map[string]*shared{}
	}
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
		p.Warn(s.runner.Control.Release())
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
func (p *Pool) open(ctx context.Context, product string) (*runner.Runner, error) {
	control, err := p.Opener.Open(ctx, product, p.Choices)
	if err != nil {
		return nil, err
	}
	r := p.NewRunner(product, control)
	n, err := r.Sweep(ctx)
	p.Warn(err)
	if n > 0 {
		p.Opener.Say(fmt.Sprintf("removed the leftovers of %d killed run(s) from the broker", n))
	}
	return r, nil
}

// Close stops the shared brokers, or leaves them running if Kept is set.
func (p *Pool) Close(ctx context.Context) {
	for product, s := range p.shared {
		if s.runner == nil {
			continue
		}
		if p.Kept != nil && ctx.Err() == nil {
			k, _, err := p.Opener.Keep(ctx, s.runner.Control)
			p.Warn(err)
			if k != nil {
				p.Kept(product, k)
				continue
			}
		}
		p.Warn(s.runner.Control.Release())
	}
}
