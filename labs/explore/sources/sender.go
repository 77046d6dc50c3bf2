package sources

import (
	"context"
	"fmt"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/probe"
	command "github.com/mqlab/mqlab/labs/sender"
)

// sender sends the test's messages, with mqlab's producer or with the user's command.
type sender struct {
	*Config
	producer brokers.Producer
	command  *command.Command
}

func (s *sender) send(ctx context.Context, message labs.Fixture) (err error) {
	if err := probe.Write(ctx, message.Seed); err != nil {
		return history.Obstacle{Err: err}
	}
	if s.Scenario.Send != "" {
		return s.run(ctx, message)
	}
	if s.producer == nil {
		options := brokers.ProducerOptions{ClientName: "mqlab test"}
		s.producer, err = s.Driver.OpenProducer(ctx, s.Broker.Origin().Address, s.Scenario.DestinationOf(""), options)
		if err != nil {
			return err
		}
	}
	_, err = s.producer.Send(ctx, message.Message())
	return err
}

func (s *sender) run(ctx context.Context, message labs.Fixture) (err error) {
	if s.command == nil {
		broker := s.Broker.Origin().Address.URL()
		s.command, err = command.Open(context.WithoutCancel(ctx), s.Protocol, broker, s.Scenario.Test.Env)
		if err != nil {
			return err
		}
	}
	if !s.OwnsPort() && !s.command.Contained(message) {
		return history.Obstacle{Err: fmt.Errorf(
			"port %d is in use, so --send could reach another broker; pass ${broker.url} to the command",
			s.Protocol.Port)}
	}
	var output launch.Tail
	if err := s.command.Send(ctx, message, &output); err != nil {
		if last := output.Lines(1); last != "" {
			err = fmt.Errorf("%w: %s", err, last)
		}
		return history.Obstacle{Err: err}
	}
	return nil
}

func (s *sender) close(ctx context.Context) {
	if s.command != nil {
		s.command.Close()
	}
	if s.producer != nil {
		s.producer.Close(ctx) //nolint:errcheck // every message was confirmed
	}
	s.command, s.producer = nil, nil
}
