package designs

import "context"

// AccountFlow records each payment under a unique flow number and updates the balance in the
// same transaction. The business needs the flow row anyway, and the row also serves as the
// dedupe marker: a redelivery finds the number taken.
type AccountFlow struct{ sequential }

// Handle writes flow and balance in one transaction, then acknowledges.
func (AccountFlow) Handle(ctx context.Context, w *Work) error {
	err := w.commit(ctx, func(tx Tx) error {
		if err := tx.Flow(ctx, w.Key, w.Order); err != nil {
			return err
		}
		return tx.Credit(ctx, w.Order)
	})
	if err != nil {
		return err
	}
	return w.Ack(ctx)
}
