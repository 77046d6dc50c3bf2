package designs

import (
	"context"
	"errors"

	"github.com/mqlab/mqlab/gate"
)

// SplitTransaction commits the marker first and the business row separately. A crash between
// the two loses the message: the redelivery finds the marker and skips the unfinished work.
type SplitTransaction struct{ sequential }

// Handle commits the marker, then commits the row, then acknowledges.
func (SplitTransaction) Handle(ctx context.Context, w *Work) error {
	err := w.Store.InTx(ctx, func(tx Tx) error { return tx.Claim(ctx, w.Key) })
	switch {
	case errors.Is(err, ErrDuplicate):
		return w.skipAndAck(ctx)
	case err != nil:
		return err
	}
	if err := w.Reach(ctx, gate.AfterClaim); err != nil {
		return err
	}
	if err := w.commitRow(ctx); err != nil {
		return err
	}
	return w.Ack(ctx)
}
