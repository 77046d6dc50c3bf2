package designs

import "context"

// BalanceOnly updates the balance without recording the payment. A crash between commit and
// ack adds the amount twice, and no query can detect the duplicate afterwards.
type BalanceOnly struct{ sequential }

// Handle changes the balance, then acknowledges.
func (BalanceOnly) Handle(ctx context.Context, w *Work) error {
	if err := w.commit(ctx, func(tx Tx) error { return tx.Credit(ctx, w.Order) }); err != nil {
		return err
	}
	return w.Ack(ctx)
}
