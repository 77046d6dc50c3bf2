package designs

import (
	"context"
	"errors"

	"github.com/mqlab/mqlab/gate"
)

// TwoPhaseClaim commits a "begun" marker before the side effect, and sets the marker to "done"
// together with the business row. A redelivery that finds "begun" cannot know how far the
// first attempt got, so the consumer queries the sink and performs the effect only if needed.
// The design requires a sink that answers queries, and a single consumer per key.
type TwoPhaseClaim struct{ sequential }

// Handle writes a "begun" marker, performs the side effect, finishes the marker and writes the
// business row atomically, then acknowledges.
func (TwoPhaseClaim) Handle(ctx context.Context, w *Work) error {
	affected := false
	err := w.Store.InTx(ctx, func(tx Tx) error { return tx.Begin(ctx, w.Key) })
	switch {
	case errors.Is(err, ErrDuplicate):
		begun, err := w.Store.Begun(ctx, w.Key)
		if err != nil {
			return err
		}
		if !begun {
			return w.skipAndAck(ctx)
		}
		if affected, err = w.Sink.Affected(ctx); err != nil {
			return err
		}
	case err != nil:
		return err
	default:
		if err := w.Reach(ctx, gate.AfterClaim); err != nil {
			return err
		}
	}
	if !affected {
		if err := w.callService(ctx); err != nil {
			return err
		}
	}
	err = w.commit(ctx, func(tx Tx) error {
		if err := tx.Finish(ctx, w.Key); err != nil {
			return err
		}
		return tx.Insert(ctx, w.Order, w.MessageID)
	})
	if err != nil {
		return err
	}
	return w.Ack(ctx)
}
