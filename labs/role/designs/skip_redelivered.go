package designs

import "context"

// SkipRedelivered treats the broker's redelivery flag as proof that the work was done. A crash
// before the commit loses the message: the second delivery is flagged, although the first did
// nothing.
type SkipRedelivered struct{ sequential }

// Handle commits the row unless the message is a redelivery, then acknowledges.
func (SkipRedelivered) Handle(ctx context.Context, w *Work) error {
	if w.Redelivered {
		w.Log("redelivered_skipped")
		return w.Ack(ctx)
	}
	if err := w.commitRow(ctx); err != nil {
		return err
	}
	return w.Ack(ctx)
}
