package sources

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/servicetest/history"
	command "github.com/mqlab/mqlab/servicetest/sender"
)

// sender sends the test's messages, with mqlab's producer or with the user's command.
type sender struct {
	*Config
	producers map[string]brokers.Producer // by queue or topic
	command   *command.Command
}

func (s *sender) send(ctx context.Context, p Parcel, partition int) (err error) {
	if !p.Again {
		if err := probe.Write(ctx, p.Seed); err != nil {
			return history.Obstacle{Err: err}
		}
	}
	if p.Request != "" { // the engine's caller does the rest
		return nil
	}
	part := s.Scenario.Parts()[p.Part]
	if part.Send != "" && !p.Raw {
		return s.run(ctx, p)
	}
	to := part.DestinationOf("")
	if s.producers[to.Name()] == nil {
		options := brokers.ProducerOptions{ClientName: "mqlab test", Manual: true}
		producer, err := s.Driver.OpenProducer(ctx, s.Broker.Origin().Address, to, options)
		if err != nil {
			return err
		}
		s.producers[to.Name()] = producer
	}
	message, err := s.route(ctx, to.Name(), p.Message())
	if err != nil {
		return err
	}
	message.Partition = partition
	if _, err = s.producers[to.Name()].Send(ctx, message); err == nil && p.LoseConfirm {
		return ErrNoConfirm // only the user's command has a confirm to lose
	}
	if errors.Is(err, brokers.ErrNotFound) { // a missing exchange closes the channel
		s.close(ctx)
	}
	return s.explain(err, to.Name(), message.Route)
}

func (s *sender) run(ctx context.Context, p Parcel) (err error) {
	if s.command == nil {
		broker := s.Broker.Origin().Address.URL()
		s.command, err = command.Open(context.WithoutCancel(ctx), s.Supplier.Attach(s.Protocol), broker, s.Scenario.Test.Env)
		if err != nil {
			return err
		}
		s.command.Confine(s.Time, s.Fence)
		s.command.Guessing(probe.Servers(s.Scenario.Test), s.Guessed)
	}
	if !s.OwnsPort() && !s.command.Contained(p.Fixture) {
		return history.Obstacle{Err: fmt.Errorf(
			"port %d is in use, so --send could reach another broker; pass ${broker.url} to the command",
			s.Protocol.Port)}
	}
	var output launch.Tail
	s.command.Observe(p.Observe)
	s.command.Lead(p.Lead)
	struck, err := s.execute(ctx, p, &output)
	return outcome(p, struck, output.Explain(err))
}

// execute runs the user's command, and reports whether the parcel's fault has struck.
func (s *sender) execute(ctx context.Context, p Parcel, output io.Writer) (struck bool, err error) {
	switch {
	case p.Truncate:
		return s.command.SendJobTruncated(ctx, p.Fixture, p.Queue, output)
	case p.LoseConfirm && s.Scenario.Jobs():
		return s.command.SendJobLosingAnswer(ctx, p.Fixture, output)
	case p.LoseConfirm:
		return s.command.SendLosingConfirm(ctx, p.Fixture, output)
	case s.Sends != nil && !p.Again: // only the command knows what it does the second time
		return false, s.command.SendReusing(ctx, p.Fixture, output, s.Sends)
	}
	return false, s.command.Send(ctx, p.Fixture, output)
}

// outcome returns the error of Source.Send for the result of the user's command.
func outcome(p Parcel, struck bool, err error) error {
	switch {
	case errors.Is(err, command.ErrEncrypted) && p.LoseConfirm:
		return fmt.Errorf("%w, because %w", ErrConfirmed, command.ErrEncrypted)
	case errors.Is(err, command.ErrEncrypted):
		return fmt.Errorf("%w, because %w", ErrWhole, command.ErrEncrypted)
	case err != nil && !struck:
		return history.Obstacle{Err: err}
	case errors.Is(err, command.ErrRefused):
		return ErrRefused
	case err != nil && p.Truncate:
		return ErrUnsent
	case err != nil:
		return fmt.Errorf("%w: %w", ErrGaveUp, err)
	case p.Truncate && !struck:
		return ErrWhole
	case p.LoseConfirm && !struck:
		return ErrNoConfirm
	}
	return nil
}

func (s *sender) close(ctx context.Context) {
	if s.command != nil {
		s.command.Close()
	}
	for _, producer := range s.producers {
		producer.Close(ctx) //nolint:errcheck // every message was confirmed
	}
	s.command = nil
	clear(s.producers)
}

// SendSample sends the first sample of a scenario as a test would. It needs no source that is prepared.
func SendSample(ctx context.Context, c Config, number int64) error {
	s := &sender{Config: &c, producers: map[string]brokers.Producer{}}
	defer s.close(ctx)
	return s.send(ctx, Parcel{Fixture: c.Scenario.WithSample(c.Scenario.Generate("", number), 0)}, 0)
}
