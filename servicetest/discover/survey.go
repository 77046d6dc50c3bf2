// Package discover starts a program before its test, to learn its broker, its subscriptions and its kinds of message.
package discover

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/sandbox"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/sources"
)

const (
	tick = 10 * time.Millisecond
	// guessAfter is how long a program may wait in vain for a broker on an unusual port. The time in which it computes
	// does not count, because a slow start often meets the closed port of a log collector first.
	guessAfter = 2 * time.Second
	// privateFirst is how long a framework may read nothing but its private queues.
	privateFirst = 10 * time.Second
	// burst is the silence after which a program has made all its subscriptions.
	burst = time.Second
	// noticeAfter is when the user learns of an error that the starting program has printed.
	noticeAfter = 12 * time.Second
	// mostStarts bounds the starts. Each start may find a further missing queue.
	mostStarts = 8
)

// Program is a command that may be started.
type Program struct {
	*scenario.Test // has the command, its variables and its mocks
	Patience       time.Duration
	Fence          *launch.Fence // leads to the test's servers; may be nil
	State          string        // the state folder
	Message        string        // the template of the test's messages
	Seed           string        // runs before each sample
	// Console gets the warnings, and may be nil.
	Console interface {
		Note(format string, args ...any)
	}

	box  *sandbox.Sandbox  // see World.Start
	only wire.Subscription // the one group that may read its topic; zero for all
}

// Product returns the usual port of the first broker that the program tries to reach. none is the
// result of wire.NoProtocol, with the products in Others.
func (p Program) Product(ctx context.Context, none wire.Protocol) (port int, err error) {
	l, err := p.open(ctx, none, &url.URL{}, wire.Unwatched{})
	if err != nil {
		return 0, err
	}
	defer l.Close()
	err = p.run(ctx, l, p.newGuard(), quest{
		goal:  "connected to RabbitMQ, Kafka, RocketMQ or Pulsar",
		done:  func() bool { return l.Sought() != 0 },
		mend:  func() (bool, error) { return false, nil },
		retry: func() bool { return false },
	})
	return l.Sought(), err
}

// Found is the result of Subscriptions.
type Found struct {
	Subscriptions []wire.Subscription
	Created       []string // the queues or topics that the program expects to exist
	// Routes holds the bindings or the tags of each subscription.
	Routes map[wire.Subscription][]message.Route
}

// Subscriptions runs the program on a broker of its own, and creates the queues and topics that it misses.
func (p Program) Subscriptions(ctx context.Context, d brokers.Driver, at brokers.Address, proto wire.Protocol) (Found, error) {
	return p.subscribe(ctx, d, at, proto, nil)
}

// subscribed is a program that has made its subscriptions, and is still running.
type subscribed struct {
	Found
	process  launch.Process
	watcher  *watcher
	supplier *sources.Supplier
}

// subscribe is Subscriptions, and lets a function use the running program. use may be nil.
func (p Program) subscribe(
	ctx context.Context, d brokers.Driver, at brokers.Address, proto wire.Protocol, use func(context.Context, subscribed) error,
) (found Found, _ error) {
	w := &watcher{guard: p.newGuard(), only: p.only}
	supplier := new(sources.Topology).Supplier(&scenario.Scenario{Test: p.Test}, d, func() brokers.Address { return at })
	proto = supplier.Attach(proto)
	proto.Tested = p.only
	l, err := p.open(ctx, proto, at.URL(), w)
	if err != nil {
		return Found{}, err
	}
	defer l.Close()
	var created []string
	create := func() (again bool, err error) {
		for _, name := range w.missing() {
			if !slices.Contains(created, name) && d.Check(brokers.Named(d, name)) == nil {
				again, created = true, append(created, name)
				err = errors.Join(err, d.Prepare(ctx, at, brokers.Named(d, name)))
			}
		}
		return again, errors.Join(err, w.refusal())
	}
	then := func(ctx context.Context, process launch.Process) error {
		found = Found{Subscriptions: w.lasting(), Created: created, Routes: routesTo(ctx, d, at, w.lasting())}
		if use == nil {
			return nil
		}
		return use(ctx, subscribed{found, process, w, supplier})
	}
	err = p.run(ctx, l, w.guard, quest{goal: "subscribed to a queue or topic of " + d.Name(), done: w.complete, mend: create, retry: supplier.Lacked, then: then})
	return found, err
}

func routesTo(ctx context.Context, d brokers.Driver, at brokers.Address, all []wire.Subscription) map[wire.Subscription][]message.Route {
	routes := map[wire.Subscription][]message.Route{}
	for _, s := range all {
		routes[s] = message.Tagged(s.Filter)
		if driver, ok := d.(brokers.Exchanger); ok {
			bindings, _ := driver.Bindings(ctx, at, s.To) // the test finds those that are missing here
			routes[s] = sources.Choices(s.To, bindings)
		}
	}
	return routes
}

func (p Program) open(ctx context.Context, proto wire.Protocol, at *url.URL, w wire.Watcher) (*launch.Launcher, error) {
	if p.box == nil {
		return nil, errors.New("start the program: World.Start has not opened its sandbox")
	}
	if err := launch.CheckCommand(p.Command); err != nil {
		return nil, err
	}
	l, err := launch.OpenFor(ctx, p.Command, proto, at, w, p.Env)
	if err != nil {
		return nil, err
	}
	l.Fence, l.Clock = p.Fence, p.box.Clock()
	if err := l.Mock(p.Mocks); err != nil {
		l.Close()
		return nil, err
	}
	return l, nil
}

// quest is the purpose of a survey.
type quest struct {
	goal   string // describes done, for an error
	done   func() bool
	finite bool // the quest is also done when the program has succeeded
	// mend removes an obstacle, and reports whether a new start may get further.
	mend func() (again bool, err error)
	// retry reports whether a program that has ended may get further at its next start.
	retry func() bool
	// then is called when the quest is done, before the program is ended. It may be nil.
	then func(context.Context, launch.Process) error
}

// run starts the program until the quest is done.
func (p Program) run(ctx context.Context, l *launch.Launcher, g *guard, q quest) error {
	return p.inSandbox(ctx, func(ctx context.Context) error { return p.pursue(ctx, l, g, q) })
}

func (p Program) pursue(ctx context.Context, l *launch.Launcher, g *guard, q quest) error {
	for starts := 1; ; starts++ {
		output := new(sharedTail)
		learned := l.Learned()
		process, err := g.start(ctx, l, launch.Options{Command: p.Command, Output: output})
		if err != nil {
			return err
		}
		notice := time.AfterFunc(noticeAfter, func() { p.noteSlowStart(q, output.copy()) })
		again, ended, err := p.watch(l, process, learned, q)
		notice.Stop()
		succeeds := q.done() && !again
		if succeeds && err == nil && q.then != nil {
			err = q.then(ctx, process)
		}
		process.Kill()
		l.Flush()
		_, _ = l.Bury(ctx) // the next start would otherwise wait for its own session, and then time out
		switch err = errors.Join(err, ctx.Err(), process.Refused(), g.err()); {
		case err != nil, succeeds, q.finite && ended && succeeded(process):
			return err
		case again && starts < mostStarts:
		case ended && q.retry():
		case ended:
			return fmt.Errorf("the command ended before it had %s: %s%s", q.goal, launch.Ending(process), lastWords(output.copy()))
		default:
			return fmt.Errorf("the program has not %s within %s; raise --timeout if it starts slowly%s", q.goal, p.Patience, lastWords(output.copy()))
		}
	}
}

// watch waits until the quest is done, the program has ended, or a new start may get further.
func (p Program) watch(l *launch.Launcher, process launch.Process, learned int, q quest) (again, ended bool, err error) {
	var waited time.Duration
	for began := time.Now(); err == nil && !again && !ended && !q.done() && time.Since(began) < p.Patience; {
		select {
		case <-process.Done():
			ended = true
		case <-time.After(tick):
		}
		if idle, _ := process.Idle(); idle {
			waited += tick
		}
		stuck := ended || waited > guessAfter || time.Since(began) > p.Patience/2
		again, err = q.mend()
		again = again || l.Learned() > learned || stuck && l.Guess()
	}
	return again, ended, err
}

func succeeded(p launch.Process) bool {
	code, signal := p.Exit()
	return code == 0 && signal == 0
}
