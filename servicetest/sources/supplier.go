package sources

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/scenario"
)

const (
	supplyTimeout = 30 * time.Second
	// mostRestarts ends the attempts of a program that asks for a new name at each start.
	mostRestarts = 20
)

// Supplier creates the missing resources on one broker.
type Supplier struct {
	*Topology
	scenario *scenario.Scenario
	driver   brokers.Driver
	address  func() brokers.Address

	mu       sync.Mutex
	states   map[wire.Resource]state
	lacking  bool
	restarts int
}

type state int

const (
	unseen  state = iota
	asked         // the program has been told that the resource is missing
	foreign       // it exists without the supplier, or cannot be created
	created
	drained // created, with a queue for the program's events
)

// Supplier returns the supplier for a broker.
func (m *Topology) Supplier(sc *scenario.Scenario, d brokers.Driver, address func() brokers.Address) *Supplier {
	return &Supplier{Topology: m, scenario: sc, driver: d, address: address, states: map[wire.Resource]state{}}
}

// Attach returns the protocol for the program's proxy.
func (s *Supplier) Attach(p wire.Protocol) wire.Protocol {
	tested := s.scenario.DestinationOf("")
	p.Supply, p.Tested = s.supply, wire.Subscription{To: tested.Topic, By: tested.Group}
	return p
}

// supply drops its errors, because the program then gets the broker's own refusal, which the test reports.
func (s *Supplier) supply(ctx context.Context, use wire.Use, r wire.Resource) {
	if !s.covers(r) {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), supplyTimeout) // a crash must not leave half of the work
	defer cancel()
	s.mu.Lock()
	defer s.mu.Unlock()
	if use == wire.Declares {
		_ = s.giveWay(ctx, r)
		return
	}
	if _, own := s.declared.Load(r); !own {
		_ = s.provide(ctx, use, r)
	}
}

// covers is false for the queues and topics that the test creates by itself.
func (s *Supplier) covers(r wire.Resource) bool {
	if _, withheld := s.withheld.Load(r); withheld {
		return false
	}
	isExchange := r.Kind == wire.Exchange
	if s.named(r) {
		return isExchange
	}
	isTested := !isExchange && r.Name == s.scenario.Destination.Name()
	return !isTested
}

func (s *Supplier) named(r wire.Resource) bool {
	return slices.Contains(s.scenario.Test.Create, r.Name)
}

// giveWay removes a resource that the program declares after all, perhaps with other settings.
func (s *Supplier) giveWay(ctx context.Context, r wire.Resource) error {
	before := s.states[r]
	s.states[r] = foreign
	s.declared.Store(r, true)
	s.supplied.Delete(r)
	switch {
	case before < created:
		return nil
	case r.Kind == wire.Exchange:
		return s.driver.(brokers.Exchanger).RemoveExchange(ctx, s.address(), r.Name)
	}
	return s.driver.Remove(ctx, s.address(), brokers.Named(s.driver, r.Name))
}

func (s *Supplier) provide(ctx context.Context, use wire.Use, r wire.Resource) error {
	if before := s.states[r]; before <= asked {
		s.states[r] = foreign
		if exists, err := s.exists(ctx, r); exists || err != nil {
			return err
		}
		_, earlier := s.supplied.Load(r)
		if wanted := earlier || s.named(r) || before == asked; use == wire.AsksFor && !wanted {
			s.states[r], s.lacking = asked, true
			return nil
		}
		if err := s.create(ctx, r); err != nil {
			return err
		}
	}
	if use == wire.Publishes && r.Kind == wire.Exchange && s.states[r] == created {
		s.states[r] = drained
		return s.drain(ctx, r.Name)
	}
	return nil
}

func (s *Supplier) exists(ctx context.Context, r wire.Resource) (bool, error) {
	if r.Kind == wire.Exchange {
		return s.driver.(brokers.Exchanger).HasExchange(ctx, s.address(), r.Name)
	}
	p, err := s.driver.OpenProducer(ctx, s.address(), brokers.Named(s.driver, r.Name), brokers.ProducerOptions{ClientName: "mqlab setup"})
	if errors.Is(err, brokers.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return true, p.Close(ctx)
}

func (s *Supplier) create(ctx context.Context, r wire.Resource) (err error) {
	if r.Kind == wire.Exchange {
		err = s.driver.(brokers.Exchanger).PrepareExchange(ctx, s.address(), r.Name)
	} else {
		err = s.driver.Prepare(ctx, s.address(), brokers.Named(s.driver, r.Name))
	}
	if err != nil {
		return err
	}
	s.states[r] = created
	if !s.named(r) {
		s.supplied.Store(r, true)
	}
	return nil
}

// drain gives an exchange the queue of its unknown reader. Without it, the broker would return a mandatory event.
func (s *Supplier) drain(ctx context.Context, exchange string) error {
	queue := "mqlab." + exchange
	if err := s.driver.Prepare(ctx, s.address(), brokers.Named(s.driver, queue)); err != nil {
		return err
	}
	return s.driver.(brokers.Exchanger).Bind(ctx, s.address(), queue, message.Route{Exchange: exchange, RoutingKey: "#"})
}

// Bind makes the route that a test names lead to its queue.
func (s *Supplier) Bind(ctx context.Context, queue string, route message.Route) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.provide(ctx, wire.Needs, wire.Resource{Kind: wire.Exchange, Name: route.Exchange}); err != nil {
		return err
	}
	s.supplied.Store(wire.Resource{Kind: "binding", Name: "of " + queue + " to " + route.Exchange}, true)
	return s.driver.(brokers.Exchanger).Bind(ctx, s.address(), queue, route)
}

// Lacked reports whether the program has asked in vain for a resource since the last call. Its next start will get it.
func (s *Supplier) Lacked() (lacked bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	lacked, s.lacking = s.lacking, false
	s.restarts++
	return lacked && s.restarts <= mostRestarts
}
