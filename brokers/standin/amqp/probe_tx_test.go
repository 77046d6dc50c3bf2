package amqp_test

import amqp "github.com/rabbitmq/amqp091-go"

func txSections() []section {
	return []section{
		{"transactions: publish", txPublish},
		{"transactions: ack and reject", txSettle},
		{"transactions: errors", txErrors},
	}
}

func txPublish(p *probe) {
	p.queue("a", nil)
	c, ch := p.client()
	defer func() { _ = c.Close() }()
	returns := ch.NotifyReturn(make(chan amqp.Return, 2))
	publish := func(id string) {
		for _, q := range []string{"a", "missing"} {
			p.must(ch.Publish("", name(q), true, false, amqp.Publishing{MessageId: id}))
		}
	}
	p.must(ch.Tx())
	publish("rolled-back")
	p.must(ch.TxRollback())
	publish("committed")
	p.must(ch.Tx()) // a second select keeps the transaction
	p.counts("before the commit", "a", 0, 0)
	p.say("returned: %d", len(returns))
	p.must(ch.TxCommit())
	p.say("returned: %d", len(returns))
	p.must(ch.TxCommit())
	p.get("a", true)
}

func txSettle(p *probe) {
	p.queue("dlq", nil)
	p.queue("work", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": name("dlq")})
	p.fill("work", 4)
	c, ch := p.client()
	p.must(ch.Tx())
	p.must(ch.Qos(3, 0, false))
	ds := p.consume(ch, "work", "c")
	first, second, third := p.next(ds), p.next(ds), p.next(ds)
	p.must(second.Ack(true))
	p.must(ch.TxRollback())
	p.counts("after the rollback", "work", 1, 1)
	p.must(first.Ack(false))
	p.must(second.Reject(false))
	p.must(ch.TxCommit())
	p.get("dlq", true)
	p.next(ds)
	p.must(third.Nack(false, true))
	p.must(ch.TxCommit())
	p.must(p.next(ds).Ack(true))
	p.must(c.Close())
	p.counts("closed without a commit", "work", 2, 0)
	p.get("work", true)
}

func txErrors(p *probe) {
	p.failing("commit without select", (*amqp.Channel).TxCommit)
	p.failing("rollback without select", (*amqp.Channel).TxRollback)
	p.failing("select after confirm", func(ch *amqp.Channel) error {
		p.must(ch.Confirm(false))
		return ch.Tx()
	})
	p.failing("confirm after select", func(ch *amqp.Channel) error {
		p.must(ch.Tx())
		return ch.Confirm(false)
	})
}
