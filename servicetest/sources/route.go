package sources

import (
	"context"
	"errors"
	"fmt"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/servicetest/history"
)

// Lacked reports whether a new start of the program will find something that the last one has missed.
func (b *broker) Lacked() bool { return b.Supplier.Lacked() }

// route returns a message with the way by which the program expects it.
func (s *sender) route(ctx context.Context, to string, m brokers.Message) (brokers.Message, error) {
	switch driver := s.Driver.(type) {
	case brokers.Exchanger:
		return s.routeToQueue(ctx, driver, to, m)
	case brokers.Tagger:
		tags, _ := s.Supplier.Routes(to)
		if m.Route.Tag+m.Headers[driver.TagHeader()] != "" || tags == nil {
			break
		}
		if len(tags) > 1 && s.Scenario.Send == "" {
			return m, history.Obstacle{Err: fmt.Errorf("the program reads %d tags of %s; choose one with --tag", len(tags), to)}
		}
		m.Route = tags[0]
	}
	return m, nil
}

func (s *sender) routeToQueue(ctx context.Context, driver brokers.Exchanger, queue string, m brokers.Message) (brokers.Message, error) {
	bindings, err := s.bindings(ctx, driver, queue)
	if err != nil {
		return m, err
	}
	if s.comesIndirectly(m, bindings) {
		m.Route, m.Sample = message.Route{}, new(m.Sample.AfterDelay())
		s.Supplier.Bypass(queue)
	}
	m.Route, err = ToQueue(queue, m.Route, bindings)
	_, serverNamed := message.OfAlias(queue)
	unbound := m.Route.Exchange != "" && len(From(m.Route.Exchange, bindings)) == 0
	if unbound && !serverNamed {
		err = s.Supplier.Bind(ctx, queue, m.Route)
	}
	if err != nil {
		return m, history.Obstacle{Err: fmt.Errorf("find the way to %s: %w", queue, err)}
	}
	return m, nil
}

// bindings returns the bindings by which a message may reach a queue.
func (s *sender) bindings(ctx context.Context, driver brokers.Exchanger, queue string) ([]message.Route, error) {
	if bindings, known := s.Supplier.Routes(queue); known {
		return bindings, nil
	}
	bindings, err := driver.Bindings(ctx, s.Broker.Origin().Address, queue)
	if err == nil {
		s.Supplier.Learn(queue, bindings)
	}
	return bindings, err
}

// comesIndirectly reports whether a sample was recorded on its way to another queue of the program, such as a delay
// queue. The program has declared the sample's exchange, and has chosen not to bind the tested queue to it. With such a
// binding, the message would arrive twice.
func (s *sender) comesIndirectly(m brokers.Message, bindings []message.Route) bool {
	if m.Sample == nil || s.Scenario.Test.Route != (message.Route{}) {
		return false
	}
	delayed := len(m.Sample.AfterDelay().Properties) < len(m.Sample.Properties)
	if len(bindings) == 0 && !delayed { // the program leaves its bindings to the broker's set-up
		return false
	}
	return s.Supplier.Declared(m.Route.Exchange) && len(From(m.Route.Exchange, bindings)) == 0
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
