package rabbitmq

import (
	"errors"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/mqlab/mqlab/brokers"
)

// A leaderless queue is retried, but a missing queue is not.
func TestElected(t *testing.T) {
	tests := []struct {
		answers []*amqp.Error // nil is a success
		want    error
	}{
		{[]*amqp.Error{{Code: amqp.InternalError}, {Code: amqp.InternalError}, nil}, nil},
		{[]*amqp.Error{{Code: amqp.InternalError}, {Code: amqp.NotFound}}, brokers.ErrNotFound},
		{[]*amqp.Error{{Code: amqp.ConnectionForced}}, brokers.ErrConnectionLost},
	}
	for _, tt := range tests {
		tries := 0
		_, err := elected(t.Context(), func() (brokers.Consumer, error) {
			tries++
			if e := tt.answers[tries-1]; e != nil {
				return nil, translate(e)
			}
			return nil, nil
		})
		if !errors.Is(err, tt.want) || tries != len(tt.answers) {
			t.Errorf("%v after %d tries, want %v after %d", err, tries, tt.want, len(tt.answers))
		}
	}
}
