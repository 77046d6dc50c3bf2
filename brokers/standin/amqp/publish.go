package amqp

import (
	"errors"
	"strconv"
	"strings"

	wire "github.com/mqlab/mqlab/brokers/wire/amqp"
)

// publish routes a message. As in rabbit_channel, the checks run in this order and a
// return precedes the confirm.
func (ch *channel) publish(m *wire.Command) error {
	if m.Immediate {
		return wire.Errorf(wire.NotImplemented, "immediate=true")
	}
	x, err := ch.conn.b.lookupExchange(m.Exchange)
	if err != nil {
		return err
	}
	if x.internal {
		return accessRefused("cannot publish to internal %s", resource("exchange", x.name))
	}
	ttl, err := ch.check(&m.Message)
	if err != nil {
		return err
	}
	queues := ch.conn.b.route(x, m.RoutingKey)
	store := func() { ch.store(m, queues, ttl) }
	if delay := x.delayOf(m); delay > 0 {
		store = func() {
			ch.conn.b.postpone(*m, delay, ttl)
			ch.store(m, nil, ttl)
		}
	}
	if ch.tx != nil {
		ch.tx.publishes = append(ch.tx.publishes, store)
	} else {
		store()
	}
	return nil
}

// store enqueues a routed message and sends the return and the confirm.
func (ch *channel) store(m *wire.Command, queues []*queue, ttl int64) {
	for _, q := range queues {
		if !q.deleted { // a queue can be deleted before the commit
			ch.conn.b.enqueue(q, message{Command: m}, ttl)
		}
	}
	if len(queues) == 0 && m.Mandatory {
		ch.conn.send(ch.id, wire.Command{Message: m.Message, Body: m.Body,
			Method: wire.Method{ID: wire.BasicReturn, ReplyCode: wire.NoRoute, ReplyText: "NO_ROUTE", Exchange: m.Exchange, RoutingKey: m.RoutingKey}})
	}
	if ch.confirm {
		ch.confirmed++
		ch.send(wire.Method{ID: wire.BasicAck, DeliveryTag: ch.confirmed})
	}
}

// check validates the properties and returns the message's TTL in milliseconds, or -1 for none.
func (ch *channel) check(p *wire.Properties) (ttl int64, err error) {
	for _, name := range []string{"CC", "BCC"} {
		if _, ok := p.Headers.Get(name); ok {
			return 0, notServed(carbonCopies)
		}
	}
	if err := ch.addressReply(p); err != nil {
		return 0, err
	}
	switch {
	case p.UserID != "" && p.UserID != ch.conn.user:
		return 0, preconditionFailed("user_id property set to '%s' but authenticated user was '%s'", p.UserID, ch.conn.user)
	case p.DeliveryMode > 2:
		return 0, preconditionFailed("invalid message: {delivery_mode_unknown,%d}", p.DeliveryMode)
	case p.Expiration == "":
		return -1, nil
	}
	ttl, problem := parseExpiration(p.Expiration)
	if problem != "" {
		return 0, preconditionFailed("invalid expiration '%s': %s", p.Expiration, problem)
	}
	return ttl, nil
}

// parseExpiration returns the TTL, or RabbitMQ's error text.
func parseExpiration(s string) (int64, string) {
	rest := strings.TrimLeft(strings.TrimPrefix(s, "-"), "0123456789")
	n, err := strconv.ParseInt(strings.TrimSuffix(s, rest), 10, 64)
	switch {
	case errors.Is(err, strconv.ErrRange):
		return 0, "{value_too_large," + s + "}"
	case err != nil:
		return 0, "no_integer"
	case rest != "":
		return 0, `{leftover_string,"` + rest + `"}`
	}
	return n, expiryProblem(n)
}
