package brokertest

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/mqlab/mqlab/brokers"
)

func endCases() []testCase {
	return []testCase{
		{name: "close", run: closing},
		{name: "cancel", run: cancelling},
		{name: "cancel-while-receiving", run: cancelWhileReceiving},
		{name: "receive-and-context", run: receiveAndContext},
		{name: "ten-consumers", run: tenConsumers},
		{name: "goroutines", run: goroutines},
	}
}

// answer is the result of a background Receive.
type answer struct {
	d   brokers.Delivery
	err error
}

// receiving starts Receive in the background. The State round trip makes Receive very
// likely to be blocked on return; the cases are correct either way.
func (sc *scene) receiving(ctx context.Context, c brokers.Consumer, i brokers.Inspector) <-chan answer {
	sc.Helper()
	ch := make(chan answer, 1)
	go func() { // the case must unblock Receive
		d, err := c.Receive(ctx)
		ch <- answer{d, err}
	}()
	sc.state(i)
	return ch
}

func closing(sc *scene) {
	sc.prepare()
	i, p, c := sc.inspector(), sc.producer(), sc.consumer("c", 1)
	waiting := sc.receiving(sc.ctx, c, i)
	sc.must(c.Close(sc.ctx))
	a := <-waiting
	sc.want("a waiting receive", a.err, brokers.ErrClosed)
	sc.say("a receive that waits while the consumer is closed: %s", class(a.err))
	_, err := c.Receive(sc.ctx)
	sc.want("receive after close", err, brokers.ErrClosed)
	sc.say("a receive afterwards: %s", class(err))
	sc.must(c.Close(sc.ctx))
	sc.must(p.Close(sc.ctx))
	sc.must(p.Close(sc.ctx))
	if _, err := p.Send(sc.ctx, message("m1")); err == nil {
		sc.Error("a closed producer has sent a message")
	}
	sc.left(i, 0)
	sc.must(i.Close())
	sc.must(i.Close())
	sc.say("a second close: no error")
}

// cancelling checks that Cancel hides the two messages still in the client's buffer.
func cancelling(sc *scene) {
	sc.prepare()
	i := sc.inspector()
	sc.send(sc.producer(), "m1", "m2", "m3")
	c := sc.consumer("c", 3)
	d := sc.receive(c, "m1")
	sc.must(c.Cancel(sc.ctx))
	_, err := c.Receive(sc.ctx)
	sc.want("receive after cancel", err, brokers.ErrClosed)
	sc.say("m1 in hand, a receive after cancel: %s", class(err))
	sc.left(i, 3)
	sc.ack(d)
	sc.left(i, 2)
	sc.say("the ack of m1 was taken, left 2")
	sc.must(c.Close(sc.ctx))
	sc.idle(i)
	c = sc.consumer("c", 1)
	for _, id := range []string{"m2", "m3"} {
		d := sc.receive(c, id)
		sc.say("another consumer received %s", d.Message().ID)
		sc.ack(d)
	}
	sc.left(i, 0)
}

func cancelWhileReceiving(sc *scene) {
	sc.prepare()
	i, p, c := sc.inspector(), sc.producer(), sc.consumer("c", 1)
	waiting := sc.receiving(sc.ctx, c, i)
	sc.must(c.Cancel(sc.ctx))
	a := <-waiting
	sc.want("a waiting receive", a.err, brokers.ErrClosed)
	sc.say("a receive that waits while the consumer is cancelled: %s", class(a.err))
	sc.send(p, "m1")
	_, err := c.Receive(sc.ctx)
	sc.want("receive after cancel", err, brokers.ErrClosed)
	sc.must(c.Close(sc.ctx))
	sc.idle(i)
	sc.left(i, 1)
	sc.say("a message that came later was not taken")
}

func receiveAndContext(sc *scene) {
	sc.prepare()
	i, p, c := sc.inspector(), sc.producer(), sc.consumer("c", 1)
	ctx, cancel := context.WithCancel(sc.ctx)
	waiting := sc.receiving(ctx, c, i)
	cancel()
	a := <-waiting
	sc.want("a waiting receive", a.err, context.Canceled)
	sc.say("a receive whose context ends: %s", class(a.err))
	sc.send(p, "m1")
	sc.ack(sc.receive(c, "m1"))
	sc.left(i, 0)
	sc.say("the consumer goes on")
}

// tenConsumers shares 100 messages among ten consumers. Any distribution is valid.
func tenConsumers(sc *scene) {
	const n, consumers = 100, 10
	sc.prepare()
	if sc.s.Habits.OneConsumer {
		sc.secondConsumer()
		return
	}
	i, p := sc.inspector(), sc.producer()
	ctx, cancel := context.WithCancel(sc.ctx)
	defer cancel()
	got := make(chan string)
	var wg sync.WaitGroup
	for k := range consumers {
		c := sc.consumer(fmt.Sprint("c-", k), 1)
		wg.Go(func() { sc.consume(ctx, c, got) })
	}
	wg.Go(func() {
		for k := range n {
			// Do not use ctx: the last message may be consumed before its confirm arrives.
			if _, err := p.Send(sc.ctx, message(fmt.Sprint("m", k))); err != nil {
				sc.Error(err)
				cancel()
			}
		}
	})
	times := map[string]int{}
	for total := 0; total < n; total++ {
		select {
		case id := <-got:
			times[id]++
		case <-ctx.Done():
			sc.Fatalf("after %d messages: %v", total, ctx.Err())
		}
	}
	cancel()
	wg.Wait()
	sc.left(i, 0)
	sc.say("%d consumers took %d messages, %d distinct", consumers, n, len(times))
	if len(times) != n {
		sc.Errorf("deliveries per message: %v", times)
	}
}

// secondConsumer checks that the broker refuses a second consumer without disturbing the first.
func (sc *scene) secondConsumer() {
	p, c := sc.producer(), sc.consumer("c-0", 1)
	_, err := sc.s.Driver.OpenConsumer(sc.ctx, sc.s.Address, sc.dest, sc.consumerOptions("c-1", 1))
	sc.want("a second consumer", err, brokers.ErrRefused)
	sc.send(p, "m1")
	sc.ack(sc.receive(c, "m1"))
	sc.say("a second consumer: %s; the first keeps working", class(err))
}

// consume acknowledges deliveries until ctx is done.
func (sc *scene) consume(ctx context.Context, c brokers.Consumer, got chan<- string) {
	for {
		d, err := c.Receive(ctx)
		if errors.Is(err, context.Canceled) {
			return
		}
		if err == nil {
			err = d.Ack(sc.ctx)
		}
		if err != nil {
			sc.Error(err)
			return
		}
		select {
		case got <- d.Message().ID:
		case <-ctx.Done():
			sc.Errorf("unexpected extra message %s", d.Message().ID)
			return
		}
	}
}

// goroutines closes every kind of client, with buffered messages and a broken connection.
// Conform checks for leaks after each case.
func goroutines(sc *scene) {
	sc.prepare()
	through, cut := sc.cut(sc.s.Address)
	i, p, lost := sc.inspector(), sc.producer(), sc.consumerAt(through, "lost", 2)
	sc.send(p, "m1", "m2", "m3", "m4")
	sc.receive(lost, "m1")
	if sc.s.Habits.OneConsumer || sc.s.Habits.OneAtATime {
		cut()
		sc.idle(i)
	}
	c := sc.consumer("c", 2)
	_, err := c.Receive(sc.ctx) // the message depends on how many the other consumer holds
	sc.must(err)
	cut()
	sc.must(errors.Join(lost.Close(sc.ctx), c.Close(sc.ctx), p.Close(sc.ctx), i.Close()))
	sc.say("no goroutine runs after everything is closed")
}
