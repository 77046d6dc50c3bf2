package designs

import "context"

// TransactionalDedupe is the reference design: the marker and the business row commit
// together, and the acknowledgement comes last. A crash leaves either both rows or neither, so
// a redelivery is either skipped or processed in full.
type TransactionalDedupe struct{ sequential }

// Handle claims and writes in one transaction, then acknowledges.
func (TransactionalDedupe) Handle(ctx context.Context, w *Work) error {
	if err := w.claimAndInsert(ctx); err != nil {
		return err
	}
	return w.Ack(ctx)
}
