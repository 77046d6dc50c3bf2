package consumertest

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/probe"
)

// post sends the test's messages, with mqlab's producer or with the user's command.
type post struct {
	*Test
	producer brokers.Producer
	sender   *launch.Launcher
	ownsPort bool  // the consumer's proxy listens on the broker's usual port
	last     int64 // the highest number so far
}

// send sends new messages for a trial.
func (s *session) send(ctx context.Context, t *trial, count int) error {
	first, err := s.reserve(int64(count))
	for n := first; n < first+int64(count) && err == nil; n++ {
		m := &message{Fixture: s.scenario.Generate("", n), trial: t, owed: 1, work: map[string]bool{}, copies: map[wire.Position]*instance{}}
		s.locked(func() {
			s.messages[m.Number], t.messages = m, append(t.messages, m)
			t.log = append(t.log, newEntry("producer", m, s.Driver.SentWord(), "destination", s.dest.Name()))
		})
		s.post.last = n
		bounded, cancel := context.WithTimeout(ctx, max(s.patience, brokerTimeout))
		err = s.post.send(bounded, m.Fixture)
		cancel()
		if errors.Is(err, brokers.ErrUnroutable) || errors.Is(err, brokers.ErrNotFound) { // the queue has gone with the program
			s.locked(func() { m.owed, m.ending, err = 0, dropped, nil })
		}
	}
	return err
}

func (p *post) send(ctx context.Context, f labs.Fixture) (err error) {
	if err := probe.Write(ctx, f.Seed); err != nil {
		return obstacle{err}
	}
	if p.Lab.Scenario.Send != "" {
		return p.run(ctx, string(f.Body))
	}
	if p.producer == nil {
		p.producer, err = p.Driver.OpenProducer(ctx, p.Broker.Origin().Address, p.Lab.Scenario.DestinationOf(""), brokers.ProducerOptions{ClientName: "mqlab test"})
		if err != nil {
			return err
		}
	}
	_, err = p.producer.Send(ctx, f.Message())
	return err
}

// run runs the user's command behind a proxy of its own.
func (p *post) run(ctx context.Context, command string) (err error) {
	env := p.Lab.Scenario.Test.Env
	if p.sender == nil {
		if p.sender, err = launch.Open(context.WithoutCancel(ctx), p.Protocol, p.Broker.Origin().Address.URL(), wire.Unwatched{}, env); err != nil {
			return err
		}
	}
	if !p.ownsPort && !p.sender.Contains(append(slices.Clip(env), command)) {
		return obstacle{fmt.Errorf("port %d is in use, so --send could reach another broker; pass ${broker.url} to the command", p.Protocol.Port)}
	}
	var output tail
	if err := p.sender.Shell(ctx, command, &output); err != nil {
		return obstacle{fmt.Errorf("send with %q: %w: %s", command, err, output.lines(1))}
	}
	return nil
}

func (p *post) close(ctx context.Context) {
	if p.sender != nil {
		p.sender.Close()
	}
	if p.producer != nil {
		p.producer.Close(ctx) //nolint:errcheck // every message was confirmed
	}
	p.sender, p.producer = nil, nil
}
