package brokertest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/brokers"
)

func sendingCases() []testCase {
	return []testCase{
		{name: "half-messages", run: halfMessages},
		{name: "sent-again", run: sentAgain},
		{name: "lost-answer", run: lostAnswer},
		{name: "sent-on", run: sentOn},
	}
}

// lostAnswer drops the confirm of a stored message. Some client libraries resend
// automatically. Otherwise the producer resends on a new, working connection.
func lostAnswer(sc *scene) {
	key := brokers.LoseAnswer("").Name
	if !slices.ContainsFunc(sc.s.Driver.Keys(), func(k brokers.Key) bool { return k.Name == key }) {
		sc.skip("the driver does not support lose-answer")
	}
	sc.prepare()
	i := sc.inspector()
	o := brokers.ProducerOptions{ClientName: "mqlab test producer", Settings: brokers.Settings{strings.TrimPrefix(key, "producer."): "true"}}
	for _, o.Again = range []bool{false, true} {
		p, err := sc.s.Driver.OpenProducer(sc.ctx, sc.s.Address, sc.dest, o)
		sc.must(err)
		sc.afterwards("close the producer", p.Close)
		_, err = p.Send(sc.ctx, message("m1"))
		sc.say("again=%t: %s, left %d", o.Again, class(err), sc.state(i).Left)
	}
}

// sentAgain resends a numbered message from a new producer, like a relay that crashed
// before recording the first send.
func sentAgain(sc *scene) {
	if sc.s.Numbered.Name() == "" {
		sc.skip("Subject.Numbered is not set")
	}
	sc = sc.elsewhere(sc.s.Numbered)
	sc.prepare()
	i := sc.inspector()
	send := func(p brokers.Producer, number, left int64) {
		m := message(fmt.Sprint("m", number))
		m.Sequence = number
		_, err := p.Send(sc.ctx, m)
		sc.must(err)
		sc.left(i, left)
		sc.say("number %d confirmed, left %d", number, left)
	}
	p := sc.producer()
	send(p, 1, 1)
	send(p, 2, 2)
	sc.must(p.Close(sc.ctx))
	p = sc.producer()
	send(p, 2, 2)
	send(p, 3, 3)
	c := sc.consumer("c", 1)
	for _, id := range []string{"m1", "m2", "m3"} {
		sc.ack(sc.receive(c, id))
	}
	sc.left(i, 0)
}

// halfMessages checks that messages stay invisible until committed, and that the broker
// asks the next producer about an abandoned message.
func halfMessages(sc *scene) {
	d, ok := sc.s.Driver.(brokers.Transactor)
	if !ok {
		sc.skip("the product does not support half messages")
	}
	sc.prepare()
	i := sc.inspector()
	open := func() brokers.Transactional {
		p, err := d.OpenTransactional(sc.ctx, sc.s.Address, sc.dest, brokers.ProducerOptions{ClientName: "mqlab test producer"})
		sc.must(err)
		sc.afterwards("close the transactional producer", p.Close)
		return p
	}
	begin := func(p brokers.Transactional, id string, left int64) brokers.Half {
		h, err := p.Begin(sc.ctx, message(id))
		sc.must(err)
		sc.left(i, left)
		return h
	}
	end := func(h brokers.Half, commit bool, left int64) {
		_, err := h.End(sc.ctx, commit)
		sc.must(err)
		sc.left(i, left)
		sc.say("%s commit=%t: left %d", h.Message().ID, commit, left)
	}
	first := open()
	end(begin(first, "m1", 0), true, 1)
	end(begin(first, "m2", 1), false, 1)
	begin(first, "m3", 1)
	sc.must(first.Close(sc.ctx))
	_, err := first.Asked(sc.ctx)
	sc.want("Asked after Close", err, brokers.ErrClosed)

	h, err := open().Asked(sc.ctx)
	sc.must(err)
	sc.say("another producer is asked about %s", h.Message().ID)
	end(h, true, 2)
	c := sc.consumer("c", 1)
	sc.ack(sc.receive(c, "m1"))
	sc.ack(sc.receive(c, "m3"))
	sc.left(i, 0)
}

// sentOn forwards messages in the same transaction as their ack. Nacked and abandoned
// deliveries must leave no copy in the output topic.
func sentOn(sc *scene) {
	out, ok := sc.s.Passing.Output()
	if !ok {
		sc.skip("Subject.Passing has no output topic")
	}
	sc = sc.elsewhere(sc.s.Passing)
	sc.prepare()
	i := sc.inspector()
	sc.send(sc.producer(), "m1", "m2")
	c := sc.consumer("c", 1)
	sc.receive(c, "m1")
	sc.must(c.Close(sc.ctx))
	c = sc.consumer("c", 1)
	sc.must(sc.receive(c, "m1").Nack(sc.ctx, true))
	sc.ack(sc.receive(c, "m1"))
	sc.ack(sc.receive(c, "m2"))
	sc.await(i, "nothing left", func(st brokers.State) bool { return st.Left == 0 }) // the broker records a commit after responding
	sc.must(c.Close(sc.ctx))
	out.Suffix = sc.dest.Suffix
	there := sc.elsewhere(out)
	r := there.consumer("r", 1)
	for _, id := range []string{"m1", "m2"} {
		d := there.receive(r, id)
		there.ack(d)
		sc.say("sent on: %s", d.Message().ID)
	}
}
