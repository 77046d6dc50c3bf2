package designs

import "context"

// NoDedupe assumes that each message arrives once. A crash between the write and the
// acknowledgement leads to a second row.
type NoDedupe struct{ sequential }

// Handle commits the row, then acknowledges.
func (NoDedupe) Handle(ctx context.Context, w *Work) error {
	if err := w.commitRow(ctx); err != nil {
		return err
	}
	return w.Ack(ctx)
}
