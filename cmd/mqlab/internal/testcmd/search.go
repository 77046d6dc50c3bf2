package testcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/discover"
)

// search starts a program in a sandbox, before its test is complete. For a container, the host sends the exported fields.
type search struct {
	Test                 *scenario.Test
	Product              string // empty if the program chooses it
	Login, Message, Seed string
	Patience             time.Duration
	// Surveys asks for the way of each sample of Test. Without samples, they come from its producer.
	Surveys bool
	Tested  string        // the queue or topic that the user has named, if any
	Limit   time.Duration // of the survey; 0 for none

	state string
	open  func(ctx context.Context, product string) (brokers.Control, error)
	note  func(Remark)
	// keep takes the sandbox of a search that has succeeded. It may be nil.
	keep func(*discover.World)
}

// searchResult is discover.Found in a form for JSON.
type searchResult struct {
	Product, Failure string
	Subscriptions    []wire.Subscription
	Routes           [][]message.Route // of each subscription
	Created          []string

	// These belong to a survey of the samples.
	Samples  []message.Sample
	Traces   []discover.Trace
	Blind    string
	Produced bool // the producer has written data
}

func (r searchResult) survey() discover.Survey {
	return discover.Survey{Found: r.found(), Samples: r.Samples, Traces: r.Traces, Blind: r.Blind}
}

func (r searchResult) found() discover.Found {
	found := discover.Found{Subscriptions: r.Subscriptions, Created: r.Created, Routes: map[wire.Subscription][]message.Route{}}
	for i, s := range r.Subscriptions {
		found.Routes[s] = r.Routes[i]
	}
	return found
}

// subscriptions runs the program until it has subscribed.
func (s search) subscriptions(ctx context.Context) (r searchResult) {
	err := s.run(ctx, func(ctx context.Context, p discover.Program, d brokers.Driver, at brokers.Address, protocol wire.Protocol) error {
		var found discover.Found
		var err error
		if s.Surveys {
			found, err = s.survey(ctx, p, d, &r)
		} else {
			found, err = p.Subscriptions(ctx, d, at, protocol)
		}
		r.Product, r.Subscriptions, r.Created = d.Name(), found.Subscriptions, found.Created
		for _, s := range found.Subscriptions {
			r.Routes = append(r.Routes, found.Routes[s])
		}
		return err
	})
	if err != nil {
		r.Failure = err.Error()
	}
	return r
}

// survey adds the samples and their traces to a result.
func (s search) survey(ctx context.Context, p discover.Program, d brokers.Driver, r *searchResult) (_ discover.Found, err error) {
	if p.Producer != nil {
		s.note(Remark{OfSandbox: true, Text: "producer  " + source.Shell(p.Producer.Command...)})
	}
	switch {
	case p.Samples == nil:
		p.Samples, r.Produced, err = p.Produce(ctx, d)
		err = checkProduced(p.Samples, err)
	case p.Producer != nil:
		r.Produced = true
		p.Samples, err = p.Reproduce(ctx, d, p.Samples)
	}
	if err != nil {
		return discover.Found{}, err
	}
	result, err := p.Survey(ctx, d, s.Tested, s.Limit)
	r.Samples, r.Traces, r.Blind = result.Samples, result.Traces, result.Blind
	return result.Found, err
}

// Note is that of discover.Program.Console.
func (s search) Note(format string, args ...any) { s.note(Remark{Text: fmt.Sprintf(format, args...)}) }

type surveyRun func(context.Context, discover.Program, brokers.Driver, brokers.Address, wire.Protocol) error

// run calls use with the program and a private broker.
func (s search) run(ctx context.Context, use surveyRun) (err error) {
	p := discover.Program{Test: s.Test, Patience: s.Patience, State: s.state, Message: s.Message, Seed: s.Seed, Console: s}
	world := &discover.World{Login: s.Login, Seed: s.Seed, Note: func(line string) { s.note(Remark{line, true}) }, Reusable: s.keep != nil}
	defer func() {
		if err == nil && world.Reusable {
			s.keep(world)
			return
		}
		err = errors.Join(err, world.Stop())
	}()
	if err := world.Start(ctx, &p); err != nil {
		return err
	}
	d, err := s.driver(ctx, &p, world)
	if err != nil {
		return err
	}
	start := func(ctx context.Context) (brokers.Control, wire.Protocol, error) {
		protocol := *products.ProtocolOf(d.Name())
		protocol.Login = cmp.Or(s.Login, protocol.Login)
		control, err := s.open(ctx, d.Name())
		return control, protocol, err
	}
	return world.WithBroker(ctx, d, start, func(at brokers.Address, protocol wire.Protocol) error { return use(ctx, p, d, at, protocol) })
}

// driver returns the chosen product, or else the product that the set-up or the program looks for.
func (s search) driver(ctx context.Context, p *discover.Program, world *discover.World) (brokers.Driver, error) {
	if s.Product != "" {
		return products.Registry().Driver(s.Product)
	}
	if strings.Contains(strings.Join(slices.Concat(p.Env, p.Command, []string{p.Setup}), " "), "${broker.url}") {
		return products.Drivers()[0], nil // the address has the scheme of a product, so the program cannot choose
	}
	none := *products.ProtocolOf(brokers.NoProduct)
	if err := world.Connect(ctx, none); err != nil {
		return nil, err
	}
	proxy := p.Fence.Broker
	err := world.SetUp(ctx)
	if proxy.Sought() != 0 {
		// The set-up runs again, and a migration may need empty servers.
		p.Test = s.Test
		return products.At(proxy.Sought()), errors.Join(world.Stop(), world.Start(ctx, p))
	}
	if err != nil {
		return nil, err
	}
	port, err := p.Product(ctx, none)
	return products.At(port), err
}
