package amqp

import (
	"slices"
	"testing"
	"time"

	wire "github.com/mqlab/mqlab/brokers/wire/amqp"
)

// fillQueue declares a queue with a TTL, and publishes the queue's name to it.
func (c *rawClient) fillQueue(name string, ttl time.Duration, arguments ...any) {
	declare := wire.Method{ID: wire.QueueDeclare, Queue: name,
		Arguments: wire.Fields(append(arguments, "x-message-ttl", ttl.Milliseconds())...)}
	c.send(1, declare)
	c.expect(wire.QueueDeclareOk)
	c.write(publish(name, false, []byte(name)))
	c.send(1, declare) // its answer shows that the message has arrived
	c.expect(wire.QueueDeclareOk)
}

func deadLetterTo(queue string, more ...any) []any {
	return append(more, "x-dead-letter-exchange", "", "x-dead-letter-routing-key", queue)
}

func bodies(s *Server, queue string) (all []string) {
	s.b.mu.Lock()
	defer s.b.mu.Unlock()
	for _, m := range s.b.queues[queue].ready.fresh {
		all = append(all, string(m.Body))
	}
	return all
}

func TestSkipEndsDelaysInOrder(t *testing.T) {
	s := openServer(t)
	c := connect(t, s).open(0)
	c.declare("work")
	c.fillQueue("third", 4*time.Hour, deadLetterTo("work")...)
	c.fillQueue("first", 2*time.Hour, deadLetterTo("work")...)
	c.fillQueue("second", 3*time.Hour, deadLetterTo("work", "x-expires", (4*time.Hour).Milliseconds())...)
	c.fillQueue("deleted", 5*time.Hour, deadLetterTo("work", "x-expires", (4*time.Hour).Milliseconds())...)
	c.fillQueue("unroutable", 90*time.Minute, deadLetterTo("missing")...)
	s.b.advance(time.Hour)
	if next := s.b.nextDue(); next.Place != "first" || next.In.Round(time.Minute) != time.Hour {
		t.Errorf("next is %v", next)
	}
	s.b.advance(24 * time.Hour)
	if got := bodies(s, "work"); !slices.Equal(got, []string{"first", "second", "third"}) {
		t.Errorf("the queue has %v", got)
	}
	if next := s.b.nextDue(); next.Place != "" {
		t.Errorf("at the end, next is %v", next)
	}
}

func TestSkipSparesOtherQueuesAndSessions(t *testing.T) {
	s := openServer(t)
	c := connect(t, s).open(600)
	c.fillQueue("parked", time.Hour)
	c.fillQueue("work", time.Hour, deadLetterTo("parked")...)
	c.send(1, wire.Method{ID: wire.BasicGet, Queue: "work"})
	c.expect(wire.BasicGetOk)
	c.fillQueue("work", time.Hour, deadLetterTo("parked")...)
	s.b.advance(24 * time.Hour)
	for _, name := range []string{"parked", "work"} {
		if got := bodies(s, name); !slices.Equal(got, []string{name}) {
			t.Errorf("%s has %v", name, got)
		}
	}
	c.declare("after")
	if c.beats != 1 {
		t.Errorf("%d heartbeats, want 1", c.beats)
	}
}
