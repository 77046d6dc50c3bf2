package role

import (
	"context"
	"errors"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/scenario"
)

// relay sends the unsent rows of the outbox. A crash between the broker's confirm and the
// update of the row causes the message to be sent again.
func (r *role) relay(ctx context.Context) (err error) {
	settings := r.lab.Scenario.ProducerOf(r.step)
	s, err := r.openStore(ctx, settings.Store, false)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	return r.sending(ctx, func(p brokers.Producer) (sent int64, err error) {
		letters, err := s.Letters(ctx)
		if err != nil {
			return 0, err
		}
		for _, l := range letters {
			f := r.lab.Fixtures[l.Message]
			if settings.RelayID == scenario.FreshID {
				f = f.Renamed()
			}
			f.Sequence = l.N
			if err := r.send(ctx, p, f); err != nil {
				return sent, err
			}
			if err := r.passing(ctx, gate.BeforeMarkSent, r.lab.Fixtures[l.Message].Envelope); err != nil {
				return sent, err
			}
			if err := s.Sent(ctx, l); err != nil {
				return sent, err
			}
			sent++
		}
		return sent, nil
	})
}
