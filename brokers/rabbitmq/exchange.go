package rabbitmq

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/internal/message"
)

// binding is the management API's description of a binding. Each queue has one without a source.
type binding struct {
	Source      string `json:"source"`
	Destination string `json:"destination"`
	Kind        string `json:"destination_type"`
	RoutingKey  string `json:"routing_key"`
	Arguments   any    `json:"arguments"`
}

func (b binding) route() message.Route {
	if message.Generated(b.RoutingKey) {
		return message.Route{Exchange: b.Source}
	}
	return message.Route{Exchange: b.Source, RoutingKey: b.RoutingKey}
}

// Bindings implements brokers.Exchanger. It asks the broker, because any client may have made a binding.
func (Driver) Bindings(ctx context.Context, at brokers.Address, queue string) (routes []message.Route, _ error) {
	i, err := openInspector(ctx, at)
	if err != nil {
		return nil, err
	}
	var all []binding
	if err := errors.Join(i.list(ctx, "bindings", "", &all), i.Close()); err != nil {
		return nil, err
	}
	all = slices.DeleteFunc(all, func(b binding) bool { return b.Kind != "queue" })
	first := slices.IndexFunc(all, func(b binding) bool {
		aliased := message.Generated(b.Destination) && message.Alias(b.route()) == queue
		return aliased || b.Destination == queue
	})
	if first < 0 {
		return nil, fmt.Errorf("ask for the bindings of queue %s: %w", queue, brokers.ErrNotFound)
	}
	for _, b := range all {
		if b.Source != "" && b.Destination == all[first].Destination {
			routes = append(routes, b.route())
		}
	}
	slices.SortFunc(routes, func(a, b message.Route) int {
		return cmp.Or(cmp.Compare(a.Exchange, b.Exchange), cmp.Compare(a.RoutingKey, b.RoutingKey))
	})
	return slices.Compact(routes), nil
}

// Bind implements brokers.Exchanger.
func (Driver) Bind(ctx context.Context, at brokers.Address, queue string, r message.Route) error {
	return administer(ctx, at, "bind queue "+queue, func(ch *amqp.Channel) error {
		return ch.QueueBind(queue, r.RoutingKey, r.Exchange, false, nil)
	})
}

// HasExchange implements brokers.Exchanger.
func (Driver) HasExchange(ctx context.Context, at brokers.Address, name string) (bool, error) {
	err := administer(ctx, at, "look for exchange "+name, func(ch *amqp.Channel) error {
		return ch.ExchangeDeclarePassive(name, amqp.ExchangeTopic, true, false, false, false, nil)
	})
	if errors.Is(err, brokers.ErrNotFound) {
		return false, nil
	}
	return err == nil, err
}

// PrepareExchange implements brokers.Exchanger.
func (Driver) PrepareExchange(ctx context.Context, at brokers.Address, name string) error {
	return administer(ctx, at, "declare exchange "+name, func(ch *amqp.Channel) error {
		return ch.ExchangeDeclare(name, amqp.ExchangeTopic, true, false, false, false, nil)
	})
}

// RemoveExchange implements brokers.Exchanger.
func (Driver) RemoveExchange(ctx context.Context, at brokers.Address, name string) error {
	return administer(ctx, at, "delete exchange "+name, func(ch *amqp.Channel) error { return ch.ExchangeDelete(name, false, false) })
}

// administer makes a request on a connection of its own.
func administer(ctx context.Context, at brokers.Address, attempt string, request func(*amqp.Channel) error) error {
	s, err := open(ctx, at, options{name: "mqlab setup"})
	if err == nil {
		err = errors.Join(s.call(ctx, func() error { return request(s.ch) }), s.close(ctx))
	}
	if err != nil {
		return fmt.Errorf("%s: %w", attempt, err)
	}
	return nil
}

// isAlias reports whether a destination stands for a server-named queue, which only its program can declare.
func isAlias(d brokers.Destination) bool {
	_, is := message.OfAlias(d.Queue)
	return is
}
