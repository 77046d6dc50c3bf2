package amqp_test

import (
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

func queueSections() []section {
	return []section{
		{"dead letters keep their key", keptKeys},
		{"dead letters come round", roundTrip},
		{"a quorum queue counts requeues", deliveryLimit},
		{"quorum queues: declare", quorumErrors},
		{"one consumer at a time", singleActive},
		{"an unused queue", unused},
	}
}

func keptKeys(p *probe) {
	p.must(p.ch.ExchangeDeclare(name("topic"), "topic", true, false, false, false, nil))
	p.queue("dlq", nil)
	p.must(p.ch.QueueBind(name("dlq"), prefix+"#", name("topic"), false, nil))
	p.queue("work", amqp.Table{"x-dead-letter-exchange": name("topic")})
	p.publish("", name("work"), "w", nil)
	p.must(p.get("work", false).Reject(false))
	p.deaths(p.get("dlq", true).Headers)
}

// roundTrip records the order of x-death entries.
func roundTrip(p *probe) {
	stations := []string{"work", "retry", "dlq"}
	for i, q := range stations {
		p.queue(q, amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": name(stations[(i+1)%len(stations)])})
	}
	p.publish("", name("work"), "w", nil)
	for range 2 {
		for _, q := range stations {
			d := p.get(q, false)
			p.deaths(d.Headers)
			p.must(d.Reject(false))
		}
	}
}

func deliveryLimit(p *probe) {
	p.queue("dlq", nil)
	p.queue("work", amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(2),
		"x-quorum-initial-group-size": int32(3), "x-queue-leader-locator": "balanced", "x-max-in-memory-length": int32(9), "x-max-in-memory-bytes": int32(999),
		"x-dead-letter-exchange": "", "x-dead-letter-routing-key": name("dlq")})
	p.publish("", name("work"), "w", func(m *amqp.Publishing) { m.Headers = amqp.Table{"n": int32(7)} })
	p.publish("", name("work"), "next", nil)
	c, ch := p.client()
	p.must(ch.Qos(1, 0, false))
	ds := p.consume(ch, "work", "c1")
	d := p.next(ds)
	p.say("    count=%v", d.Headers["x-delivery-count"])
	p.must(d.Nack(false, true))
	p.say("    count=%v", p.next(ds).Headers["x-delivery-count"])
	p.must(c.Close()) // counts as well
	c, ch = p.client()
	defer func() { _ = c.Close() }()
	p.must(ch.Qos(1, 0, false))
	ds = p.consume(ch, "work", "c2")
	d = p.next(ds)
	p.say("    count=%v", d.Headers["x-delivery-count"])
	p.must(d.Nack(false, true))
	p.must(p.next(ds).Ack(false))
	d = p.get("dlq", true)
	p.say("    count=%v", d.Headers["x-delivery-count"])
	p.deaths(d.Headers)
}

func quorumErrors(p *probe) {
	quorum := amqp.Table{"x-queue-type": "quorum"}
	_, err := p.ch.QueueDelete(name("args"), false, false, false)
	p.must(err)
	p.failing("not durable", declaring(false, false, false, quorum))
	p.failing("auto-delete", declaring(true, true, false, quorum))
	p.failing("exclusive", declaring(true, false, true, quorum))
	p.failing("an argument of classic queues", declaring(true, false, false, amqp.Table{"x-queue-type": "quorum", "x-queue-mode": "lazy"}))
	p.failing("x-expires", declaring(true, false, false, amqp.Table{"x-expires": int32(0)}))
	p.failing("x-single-active-consumer", declaring(true, false, false, amqp.Table{"x-single-active-consumer": "yes"}))
}

func singleActive(p *probe) {
	p.queue("a", amqp.Table{"x-single-active-consumer": true})
	c, ch := p.client()
	defer func() { _ = c.Close() }()
	one, two := p.consume(ch, "a", "one"), p.consume(ch, "a", "two")
	p.fill("a", 2)
	p.next(one)
	p.must(p.next(one).Ack(true))
	p.must(ch.Cancel("one", false))
	p.fill("a", 1)
	p.must(p.next(two).Ack(false))
	p.counts("settled", "a", 0, 1)
}

// unused detects queue expiry through auto-delete exchanges, because inspecting a queue
// would renew it.
func unused(p *probe) {
	expiring := func(q, exchange string, after int32) {
		p.queue(q, amqp.Table{"x-expires": after})
		p.must(p.ch.ExchangeDeclare(name(exchange), "fanout", false, true, false, false, nil))
		p.must(p.ch.QueueBind(name(q), "", name(exchange), false, nil))
	}
	c, ch := p.client()
	defer func() { _ = c.Close() }()
	expiring("a", "gone", 1000)
	ds := p.consume(ch, "a", "c1")
	expiring("b", "auto", 1500)
	for end := time.Now().Add(bound); ; time.Sleep(time.Millisecond) {
		other := p.channel(p.c)
		err := other.ExchangeDeclarePassive(name("auto"), "fanout", false, true, false, false, nil)
		if err != nil || time.Now().After(end) {
			p.say("unused: %s", reason(err))
			break
		}
		p.must(other.Close())
	}
	p.fill("a", 1)
	p.must(p.next(ds).Ack(false))
	p.must(ch.Cancel("c1", false))
	p.say("and the other queue after its consumer: %s", reason(p.ch.ExchangeDeclarePassive(name("gone"), "fanout", false, true, false, false, nil)))
}
