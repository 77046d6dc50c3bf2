package amqp

import (
	"errors"
	"slices"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

func TestDelayedExchange(t *testing.T) {
	s := openServer(t)
	conn, err := amqp.Dial(s.URL())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close() //nolint:errcheck // the test is over
	ch, err := conn.Channel()
	if err != nil {
		t.Fatal(err)
	}
	send := func(body string, delay any) error {
		return ch.Publish("later", "a.b", false, false, amqp.Publishing{Body: []byte(body), Headers: amqp.Table{delayHeader: delay}})
	}
	_, err = ch.QueueDeclare("work", true, false, false, false, nil)
	err = errors.Join(err, ch.ExchangeDeclare("later", delayedExchange, true, false, false, false, amqp.Table{delayedType: "topic"}),
		send("second", "7200000"), send("first", 3600_000), ch.QueueBind("work", "a.*", "later", false, nil),
		send("now", -5), ch.Qos(1, 0, false))
	if err != nil {
		t.Fatal(err)
	}
	if next := s.b.nextDue(); next.Place != "later" || next.In.Round(time.Minute) != time.Hour {
		t.Errorf("next is %+v", next)
	}
	for _, want := range [][]string{{"now"}, {"now", "first"}, {"now", "first", "second"}} {
		if got := bodies(s, "work"); !slices.Equal(got, want) {
			t.Errorf("the queue has %q, want %q", got, want)
		}
		s.b.advance(time.Hour)
	}
	if ch.ExchangeDeclare("untyped", delayedExchange, true, false, false, false, nil) == nil {
		t.Error("an exchange without a type for its routing was accepted")
	}
}
