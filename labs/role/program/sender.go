package program

import (
	"context"
	"fmt"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/sender"
)

// Send runs an external producer command for each message in turn. A message counts
// as sent if the command succeeds.
func (r *Role) Send(ctx context.Context, messages []string) error {
	protocol := r.Protocol(r.Lab.Product)
	if protocol == nil {
		return fmt.Errorf("%w: no proxy speaks the protocol of %s, so a command cannot send to it", brokers.ErrRefused, r.Lab.Product)
	}
	command, err := sender.Open(ctx, *protocol, r.Address.URL(), r.Step.Env)
	if err != nil {
		return err
	}
	defer command.Close()
	close(r.Connected)
	for _, name := range messages {
		f := r.Lab.Fixtures[name]
		if err := probe.Write(ctx, f.Seed); err != nil {
			return err
		}
		err := command.Send(ctx, f, r.Err)
		if err != nil && !command.Contained(f) {
			err = fmt.Errorf("%w; port %d closes with the consumer, so use ${broker.url} in the command", err, protocol.Port)
		}
		if err != nil {
			return err
		}
		r.Log(r.Driver.SentWord(), append(f.Envelope.Pairs(), scenario.Pair{Key: "destination", Value: r.Destination.Name()})...)
	}
	r.Log("done", scenario.Pair{Key: "destination", Value: r.Destination.Name()}, number(r.Driver.SentWord(), int64(len(messages))))
	return nil
}
