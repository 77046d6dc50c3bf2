package designs

import "context"

// EffectThenCommit performs a side effect, such as sending a text message, before claiming and
// writing. No transaction covers both: a crash between them repeats the effect, unless the
// sink recognises the idempotency key.
type EffectThenCommit struct{ sequential }

// Handle looks for the marker, calls the service, commits the marker with the row, then acknowledges.
func (EffectThenCommit) Handle(ctx context.Context, w *Work) error {
	claimed, err := w.Store.Claimed(ctx, w.Key)
	if err != nil {
		return err
	}
	if claimed {
		return w.skipAndAck(ctx)
	}
	if err := w.callService(ctx); err != nil {
		return err
	}
	if err := w.commitMarkerAndRow(ctx); err != nil {
		return err
	}
	return w.Ack(ctx)
}
