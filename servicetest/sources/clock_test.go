package sources

import (
	"context"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

type clocked interface {
	Source
	Creator
	SharesClock() bool
	AdvanceClock(ctx context.Context, by time.Duration) error
	NextDue(ctx context.Context) (time.Duration, string, error)
}

var _ clocked = outlet{}

func TestOwnConnectionsSurviveSkips(t *testing.T) {
	for product, shares := range map[string]bool{"rabbitmq": true, "rocketmq": true, "pulsar": true, "kafka": false} {
		t.Run(product, func(t *testing.T) {
			c := simulated(t, product)
			s := prepared(t, c).(clocked)
			check(t, s.Create(t.Context()))
			for range 2 {
				if s.SharesClock() != shares {
					t.Errorf("SharesClock is not %v", shares)
				}
				check(t, s.Send(t.Context(), Parcel{Fixture: c.Scenario.Generate("", 1)}))
				began := time.Now()
				for range 100 {
					check(t, s.AdvanceClock(t.Context(), time.Hour))
				}
				t.Logf("a skip takes %v", time.Since(began)/100)
				check(t, s.Send(t.Context(), Parcel{Fixture: c.Scenario.Generate("", 2)}))
				if !must(s.Pending(t.Context())).Messages {
					t.Error("the messages are gone")
				}
				s.Close(t.Context()) // as at a restart
			}
		})
	}
}

func TestRetryIsFollowedUntilDue(t *testing.T) {
	c := simulated(t, "rabbitmq")
	s := prepared(t, c).(clocked)
	check(t, s.Create(t.Context()))
	conn := must(amqp.Dial(c.Broker.Origin().Address.Secret()))
	ch := must(conn.Channel())
	must(ch.QueueDeclare("retry", true, false, false, false,
		amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "orders"}))
	check(t, ch.PublishWithContext(t.Context(), "", "retry", false, false, amqp.Publishing{Expiration: "3600000"}))
	check(t, conn.Close())
	in, place, err := s.NextDue(t.Context())
	check(t, err)
	if place != "retry" || in.Round(time.Minute) != time.Hour {
		t.Errorf("due in %v at %q", in, place)
	}
	check(t, s.AdvanceClock(t.Context(), in))
	if !must(s.Pending(t.Context())).Messages {
		t.Error("the message has not come back")
	}
}
