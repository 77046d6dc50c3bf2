package designs

import "context"

// AckFirst acknowledges before doing the work, to avoid redeliveries. A crash between the two
// loses the message, because the broker no longer has a copy.
type AckFirst struct{ sequential }

// Handle acknowledges, then commits the marker with the row.
func (AckFirst) Handle(ctx context.Context, w *Work) error {
	if err := w.Ack(ctx); err != nil {
		return err
	}
	return w.commitMarkerAndRow(ctx)
}
