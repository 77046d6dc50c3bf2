package amqp

import (
	"slices"
	"time"

	wire "github.com/mqlab/mqlab/brokers/wire/amqp"
)

// death is a pending dead letter, named after RabbitMQ's x-death header.
type death struct {
	m      *message
	q      *queue
	reason string
}

// discard drops a message, or dead-letters it if the queue has a dead-letter exchange.
func (b *broker) discard(q *queue, m *message, reason string) {
	if q.deadLetter && !q.deleted {
		b.deaths = append(b.deaths, death{m, q, reason})
	}
}

// publishDeadLetter routes a dead letter. The message is dropped if the exchange is missing.
func (b *broker) publishDeadLetter(d death) {
	letter, targets := b.routeDeadLetter(d)
	for _, q := range targets {
		b.enqueue(q, message{Command: letter}, -1)
	}
}

func (b *broker) routeDeadLetter(d death) (letter *wire.Command, targets []*queue) {
	x := b.exchanges[d.q.dlx]
	if x == nil {
		return nil, nil
	}
	letter = d.letter()
	for _, q := range b.route(x, letter.RoutingKey) {
		if d.reason == "rejected" || !isCycle(q.name, letter.Message.Headers) {
			targets = append(targets, q)
		}
	}
	return letter, targets
}

// letter returns a copy of the message with updated x-death headers and no expiration.
func (d death) letter() *wire.Command {
	old := d.m.Command
	info := wire.Fields("count", int64(1), "reason", d.reason, "queue", d.q.name, "time", wire.Timestamp(time.Now().Unix()),
		"exchange", old.Exchange, "routing-keys", wire.Array{old.RoutingKey})
	if old.Message.Expiration != "" {
		info = info.With("original-expiration", old.Message.Expiration)
	}
	c := &wire.Command{Body: old.Body, Message: old.Message.WithoutExpiration().With(withDeath(old.Message.Headers, info))}
	c.Exchange, c.RoutingKey = d.q.dlx, d.q.dlk
	if d.q.keepKey {
		c.RoutingKey = old.RoutingKey
	}
	return c
}

// withDeath mirrors rabbit_dead_letter:update_x_death_header: one entry per queue and
// reason, newest first. A repeat only increments the count.
func withDeath(headers, info wire.Table) wire.Table {
	v, known := headers.Get("x-death")
	if !known {
		for _, name := range []string{"reason", "queue", "exchange"} {
			value, _ := info.Get(name)
			headers = headers.With("x-first-death-"+name, value)
		}
	}
	entry, rest := info, wire.Array{}
	for _, e := range deaths(v) {
		if !sameDeath(e, info) {
			rest = append(rest, e)
			continue
		}
		n, _ := e.Get("count")
		count, _ := integer(n)
		entry = e.With("count", count+1)
	}
	slices.Reverse(rest) // as RabbitMQ does
	return headers.With("x-death", append(wire.Array{entry}, rest...))
}

// deaths parses an x-death header and skips malformed values from clients.
func deaths(header any) []wire.Table {
	var all []wire.Table
	list, _ := header.(wire.Array)
	for _, e := range list {
		if t, ok := e.(wire.Table); ok {
			all = append(all, t)
		}
	}
	return all
}

func sameDeath(a, b wire.Table) bool {
	for _, name := range []string{"queue", "reason"} {
		x, _ := a.Text(name)
		if y, _ := b.Text(name); x != y {
			return false
		}
	}
	return true
}

// isCycle reports whether the message is returning to a queue with no rejection in
// between, and so would loop forever.
func isCycle(queue string, headers wire.Table) bool {
	v, _ := headers.Get("x-death")
	for _, d := range deaths(v) {
		if reason, _ := d.Text("reason"); reason == "rejected" {
			return false
		}
		if name, _ := d.Text("queue"); name == queue {
			return true
		}
	}
	return false
}
