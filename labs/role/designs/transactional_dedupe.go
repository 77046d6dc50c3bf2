package designs

import (
	"context"

	"github.com/mqlab/mqlab/gate"
)

// TransactionalDedupe is the reference design: the marker and the business row commit
// together, and the acknowledgement comes last. A crash leaves either both rows or neither, so
// a redelivery is either skipped or processed in full.
type TransactionalDedupe struct{ sequential }

// Handle commits the marker with the row, then acknowledges.
func (TransactionalDedupe) Handle(ctx context.Context, w *Work) error {
	if err := w.commitMarkerAndRow(ctx); err != nil {
		return err
	}
	return w.Ack(ctx)
}

func (w *Work) commitMarkerAndRow(ctx context.Context) error {
	return w.commit(ctx, func(tx Tx) error { // one transaction
		if err := tx.Claim(ctx, w.Key); err != nil { // the marker has a unique key
			return err // after ErrDuplicate, commit skips the message
		}
		if err := w.Reach(ctx, gate.AfterClaim); err != nil {
			return err
		}
		return tx.Insert(ctx, w.Order, w.MessageID) // the row
	})
}
