package amqp

import (
	"fmt"
	"math"
	"slices"
	"sort"
	"strconv"
	"time"

	wire "github.com/mqlab/mqlab/brokers/wire/amqp"
)

// The names of the plugin for delayed messages.
const (
	delayedExchange = "x-delayed-message"
	delayedType     = "x-delayed-type"
	delayHeader     = "x-delay"
)

// postponed is a message that an exchange holds back. It is routed only when it is due.
type postponed struct {
	*wire.Command
	due, ttl int64
}

// routingOf returns the type by which a declared exchange routes.
func routingOf(m *wire.Command) (string, error) {
	kind := m.Type
	if kind == delayedExchange {
		kind, _ = m.Arguments.Text(delayedType)
	}
	switch {
	case kind == "direct", kind == "fanout", kind == "topic":
		return kind, nil
	case kind == "headers":
		return "", notServed(headersExchange)
	case m.Type == delayedExchange:
		return "", preconditionFailed("Invalid argument, '%s' must be an existing exchange type", delayedType)
	}
	return "", wire.Errorf(wire.CommandInvalid, "invalid exchange type '%s'", m.Type)
}

func (x *exchange) declaredType() string {
	if x.delays {
		return delayedExchange
	}
	return x.kind
}

// delayOf returns for how many milliseconds the exchange holds a message back.
func (x *exchange) delayOf(m *wire.Command) int64 {
	if !x.delays {
		return 0
	}
	header, _ := m.Message.Headers.Get(delayHeader)
	delay, _ := strconv.ParseFloat(fmt.Sprint(header), 64) // any other value means no delay
	if delay > 0 && delay <= math.MaxUint32 {
		return int64(delay)
	}
	return 0
}

// postpone negates the header, so that a copy of the delivered message is not delayed again.
func (b *broker) postpone(m wire.Command, delay, ttl int64) {
	m.Message = m.Message.With(m.Message.Headers.With(delayHeader, -delay))
	due := b.now() + delay*int64(time.Millisecond)
	at := sort.Search(len(b.postponed), func(i int) bool { return b.postponed[i].due > due })
	b.postponed = slices.Insert(b.postponed, at, postponed{&m, due, ttl})
	b.wakeAt(due)
}

// routePostponed passes on the messages that are due.
func (b *broker) routePostponed() {
	for ; len(b.postponed) > 0; b.postponed = b.postponed[1:] {
		p := b.postponed[0]
		if p.due > b.now() {
			b.wakeAt(p.due)
			return
		}
		for _, q := range b.targetsOf(p) {
			b.enqueue(q, message{Command: p.Command}, p.ttl)
		}
	}
}

func (b *broker) targetsOf(p postponed) []*queue {
	if x := b.exchanges[p.Exchange]; x != nil {
		return b.route(x, p.RoutingKey)
	}
	return nil
}
