package designs

import (
	"context"

	"github.com/mqlab/mqlab/gate"
)

// BusinessFirst looks for the marker, commits the business row, and writes the
// marker afterwards. A crash between the two writes a second row: the
// redelivery finds no marker.
type BusinessFirst struct{ sequential }

// Handle looks for the marker, commits the row, then commits the marker, then acknowledges.
func (BusinessFirst) Handle(ctx context.Context, w *Work) error {
	claimed, err := w.Store.Claimed(ctx, w.Key)
	if err != nil {
		return err
	}
	if claimed {
		return w.skipAndAck(ctx)
	}
	if err := w.commitRow(ctx); err != nil {
		return err
	}
	if err := w.Store.InTx(ctx, func(tx Tx) error { return tx.Claim(ctx, w.Key) }); err != nil {
		return err
	}
	if err := w.Reach(ctx, gate.AfterClaim); err != nil {
		return err
	}
	return w.Ack(ctx)
}
