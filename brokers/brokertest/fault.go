package brokertest

import (
	"errors"
	"os"
	"syscall"

	"github.com/mqlab/mqlab/brokers"
)

func faultCases() []testCase {
	return []testCase{
		{name: "acked-then-exit-137", run: ackedThenExit},
		{name: "redelivery-after-exit-137", run: redelivery(exitBeforeAck, nil)},
		{name: "redelivery-after-sigkill", run: redelivery(waitForSignal, os.Kill)},
		{name: "redelivery-after-sigterm", run: redelivery(waitForSignal, syscall.SIGTERM)},
		{name: "redelivery-after-close", run: redeliveryAfterClose},
		{name: "redelivery-after-cut", run: redeliveryAfterCut},
		{name: "ack-after-cut", run: ackAfterCut},
		{name: "send-after-cut", run: sendAfterCut},
	}
}

// ackedThenExit exits as soon as Ack returns, before a library could flush a buffered ack.
func ackedThenExit(sc *scene) {
	sc.prepare()
	i := sc.inspector()
	sc.send(sc.producer(), "m1", "m2")
	ch := sc.child(exitAfterAck)
	sc.say("run 1 received %s", ch.received)
	sc.say("run 1 acked it and ended: %s", ch.end(nil))
	sc.idle(i)
	sc.left(i, 1)
	d := sc.receive(sc.consumer("c", 1), "m2")
	// The broker may already have pushed m2 to the exiting process.
	sc.say("run 2 received %s", show(d))
	sc.ack(d)
	sc.left(i, 0)
}

// redelivery kills a consumer process that holds an unacknowledged delivery.
func redelivery(name string, sig os.Signal) func(*scene) {
	return func(sc *scene) {
		sc.prepare()
		sc.send(sc.producer(), "m1", "m2")
		ch := sc.child(name)
		sc.say("run 1 received %s", ch.received)
		sc.say("run 1 ended: %s", ch.end(sig))
		sc.again()
	}
}

// again expects a redelivery of m1 and the first delivery of m2.
func (sc *scene) again() {
	sc.Helper()
	i := sc.inspector()
	sc.idle(i)
	sc.left(i, 2)
	c := sc.consumer("c", 1)
	d := sc.receive(c, "m1")
	sc.say("run 2 received %s", show(d))
	sc.marked(d, sc.s.Marks.Again)
	sc.ack(d)
	d = sc.receive(c, "m2")
	sc.say("run 2 received %s", show(d))
	sc.marked(d, sc.s.Marks.First)
	sc.ack(d)
	sc.left(i, 0)
}

func redeliveryAfterClose(sc *scene) {
	sc.prepare()
	sc.send(sc.producer(), "m1", "m2")
	c := sc.consumer("c", 1)
	sc.say("run 1 received %s", show(sc.receive(c, "m1")))
	sc.must(c.Close(sc.ctx))
	sc.say("run 1 closed without an ack")
	sc.again()
}

func redeliveryAfterCut(sc *scene) {
	sc.prepare()
	through, cut := sc.cut(sc.s.Address)
	sc.send(sc.producer(), "m1", "m2")
	c := sc.consumerAt(through, "c", 1)
	sc.say("run 1 received %s", show(sc.receive(c, "m1")))
	cut()
	_, err := c.Receive(sc.ctx)
	for n := int64(0); err == nil && n < sc.s.Habits.Ahead; n++ { // drain the client's buffer
		_, err = c.Receive(sc.ctx)
	}
	sc.want("receive after the cut", err, brokers.ErrConnectionLost)
	sc.say("run 1 was cut off: %s", class(err))
	sc.again()
}

// ackAfterCut checks that an ack on a broken connection reports neither success (another
// consumer may own the message) nor refusal (the broker never responded).
func ackAfterCut(sc *scene) {
	sc.prepare()
	i := sc.inspector()
	through, cut := sc.cut(sc.s.Address)
	sc.send(sc.producer(), "m1")
	late := sc.receive(sc.consumerAt(through, "c", 1), "m1")
	cut()
	err := late.Ack(sc.ctx)
	sc.unanswered("ack after the cut", err)
	sc.say("ack after the cut: %s", class(err))
	sc.idle(i)
	sc.left(i, 1)
	other := sc.receive(sc.consumer("c", 1), "m1")
	err = late.Ack(sc.ctx)
	sc.unanswered("ack after the takeover", err)
	sc.left(i, 1)
	sc.say("ack after another consumer took it: %s, left 1", class(err))
	sc.ack(other)
	sc.left(i, 0)
}

// unanswered expects the error of an ack on a lost connection.
func (sc *scene) unanswered(what string, err error) {
	sc.Helper()
	sc.want(what, err, brokers.ErrAckUnanswered)
	sc.want(what, err, brokers.ErrConnectionLost)
	if errors.Is(err, brokers.ErrAckRefused) {
		sc.Errorf("%s: %v is also a refusal", what, err)
	}
}

func sendAfterCut(sc *scene) {
	sc.prepare()
	i := sc.inspector()
	through, cut := sc.cut(sc.s.Address)
	p := sc.producerAt(through)
	sc.send(p, "m1")
	cut()
	_, err := p.Send(sc.ctx, message("m2"))
	sc.want("send after the cut", err, brokers.ErrConnectionLost)
	sc.left(i, 1)
	sc.say("send after the cut: %s, left 1", class(err))
}
