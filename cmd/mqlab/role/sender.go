package role

import (
	"context"
	"fmt"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/probe"
)

// sendByCommand runs an external producer command for each message in turn. A message counts
// as sent if the command succeeds.
func (r *role) sendByCommand(ctx context.Context, messages []string) error {
	protocol := r.o.Protocol(r.lab.Product)
	if protocol == nil {
		return fmt.Errorf("%w: no proxy speaks the protocol of %s, so a command cannot send to it", brokers.ErrRefused, r.lab.Product)
	}
	p, err := launch.Open(ctx, *protocol, r.o.Address.URL(), wire.Unwatched{}, r.step.Env)
	if err != nil {
		return err
	}
	defer p.Close()
	close(r.connected)
	for _, name := range messages {
		f := r.lab.Fixtures[name]
		if err := probe.Write(ctx, f.Seed); err != nil {
			return err
		}
		err := p.Shell(ctx, string(f.Body), r.o.Err)
		if err != nil && !p.Contains([]string{string(f.Body)}) {
			err = fmt.Errorf("%w; port %d closes with the consumer, so use ${broker.url} in the command", err, protocol.Port)
		}
		if err != nil {
			return fmt.Errorf("send with %q: %w", f.Body, err)
		}
		r.log.line(r.driver.SentWord(), append(f.Envelope.Pairs(), labs.Pair{Key: "destination", Value: r.dest.Name()})...)
	}
	r.log.line("done", labs.Pair{Key: "destination", Value: r.dest.Name()}, number(r.driver.SentWord(), int64(len(messages))))
	return nil
}
