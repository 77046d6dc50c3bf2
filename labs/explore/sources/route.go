package sources

import (
	"context"
	"errors"
	"fmt"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/topology"
)

// Lacked reports whether a new start of the program will find something that the last one has missed.
func (b *broker) Lacked() bool { return b.Supplier.Lacked() }

// route returns the way by which the program expects a message.
func (s *sender) route(ctx context.Context, to string, m brokers.Message) (message.Route, error) {
	switch driver := s.Driver.(type) {
	case brokers.Exchanger:
		return s.routeToQueue(ctx, driver, to, m.Route)
	case brokers.Tagger:
		tags, _ := s.Supplier.Routes(to)
		if m.Route.Tag+m.Headers[driver.TagHeader()] != "" || tags == nil {
			break
		}
		if len(tags) > 1 && s.Scenario.Send == "" {
			return m.Route, history.Obstacle{Err: fmt.Errorf("the program reads %d tags of %s; choose one with --tag", len(tags), to)}
		}
		return tags[0], nil
	}
	return m.Route, nil
}

func (s *sender) routeToQueue(ctx context.Context, driver brokers.Exchanger, queue string, given message.Route) (_ message.Route, err error) {
	broker, sandboxed := s.Broker.Origin(), s.Scenario.Test.Sandbox
	bindings, known := s.Supplier.Routes(queue)
	if !known {
		bindings, err = driver.Bindings(ctx, broker.Address, queue)
		if needed := sandboxed || given != (message.Route{}); err != nil && needed {
			return given, err
		}
		s.Supplier.Learn(queue, bindings)
	}
	route, err := topology.ToQueue(queue, given, bindings, sandboxed)
	_, serverNamed := message.OfAlias(queue)
	unbound := route.Exchange != "" && len(topology.From(route.Exchange, bindings)) == 0
	if mayBind := !broker.Adopted && !serverNamed; unbound && mayBind {
		err = s.Supplier.Bind(ctx, queue, route)
	}
	if err != nil {
		return route, history.Obstacle{Err: fmt.Errorf("find the way to %s: %w", queue, err)}
	}
	return route, nil
}

// explain tells a wrong route from a queue that has gone with its program.
func (s *sender) explain(err error, queue string, route message.Route) error {
	if route.Exchange == "" {
		return err
	}
	if err == nil {
		s.Supplier.Reached(queue)
	}
	if errors.Is(err, brokers.ErrRefused) && !s.Supplier.WasReached(queue) {
		return history.Obstacle{Err: fmt.Errorf("the exchange %s does not lead the routing key %q to %s (%s)",
			route.Exchange, route.RoutingKey, queue, err.Error())}
	}
	return err
}
