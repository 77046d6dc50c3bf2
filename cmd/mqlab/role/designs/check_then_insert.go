package designs

import (
	"context"

	"github.com/mqlab/mqlab/gate"
)

// CheckThenInsert looks whether the business row is there, and writes it if not. That
// holds for one consumer. Of two with a copy each, both look before either writes.
type CheckThenInsert struct{ sequential }

// Handle looks, then writes in a transaction that knows nothing of it, then
// acknowledges.
func (CheckThenInsert) Handle(ctx context.Context, w *Work) error {
	written, err := w.Store.Written(ctx, w.Order.ID)
	if err != nil {
		return err
	}
	if written {
		return w.skipped(ctx)
	}
	if err := w.Reach(ctx, gate.AfterCheck); err != nil {
		return err
	}
	if err := w.insert(ctx); err != nil {
		return err
	}
	return w.Ack(ctx)
}
