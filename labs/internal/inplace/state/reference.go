package state

import (
	"context"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/internal/inplace/footprint"
)

// Footprint compares the result of a fault with what the messages of the baseline run have left in the same stores.
type Footprint struct {
	Comparer *Comparer
	Totals   *Totals

	before footprint.Snapshot
}

// Begin notes the state before a fault.
func (f *Footprint) Begin(context.Context, *ledger.Trial) error {
	f.before = f.Comparer.Latest()
	return nil
}

// Compare takes the state after a fault. The rows of its messages are compared again at each later look.
func (f *Footprint) Compare(ctx context.Context, t *ledger.Trial) error {
	err := f.Totals.Close(ctx, t, false)
	f.Comparer.findBlank(t, f.before)
	return err
}
