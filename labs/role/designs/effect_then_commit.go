package designs

import "context"

// EffectThenCommit performs a side effect, such as sending a text message, before claiming and
// writing. No transaction covers both: a crash between them repeats the effect, unless the
// sink recognises the idempotency key.
type EffectThenCommit struct{ sequential }

// Handle skips a claimed message. Otherwise Handle performs the side effect, claims and writes
// atomically, then acknowledges.
func (EffectThenCommit) Handle(ctx context.Context, w *Work) error {
	claimed, err := w.Store.Claimed(ctx, w.Key)
	if err != nil {
		return err
	}
	if claimed {
		return w.skipped(ctx)
	}
	if err := w.affect(ctx); err != nil {
		return err
	}
	if err := w.claimAndInsert(ctx); err != nil {
		return err
	}
	return w.Ack(ctx)
}
