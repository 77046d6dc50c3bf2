package designs

import (
	"context"

	"github.com/mqlab/mqlab/gate"
)

// CheckThenInsert writes the business row unless the row exists. The design is safe with a
// single consumer. Two consumers with copies of a message can both check before either writes.
type CheckThenInsert struct{ sequential }

// Handle looks for the row outside the transaction, commits the row, then acknowledges.
func (CheckThenInsert) Handle(ctx context.Context, w *Work) error {
	written, err := w.Store.Written(ctx, w.Order.ID)
	if err != nil {
		return err
	}
	if written {
		return w.skipAndAck(ctx)
	}
	if err := w.Reach(ctx, gate.AfterCheck); err != nil {
		return err
	}
	if err := w.commitRow(ctx); err != nil {
		return err
	}
	return w.Ack(ctx)
}
