package designs

import (
	"context"
	"errors"

	"github.com/mqlab/mqlab/gate"
)

// SetNX puts its marker into Redis (SET NX) before the work. Redis and the business
// database never commit together: after a crash between the two the redelivery finds
// the marker and skips what was never done, until the marker expires. An error leaves
// the same trap, unless the marker is deleted then.
type SetNX struct{ sequential }

// Handle claims in Redis, writes in a transaction, then acknowledges.
func (SetNX) Handle(ctx context.Context, w *Work) error {
	fresh, err := w.Markers.Set(ctx, w.Key)
	if err != nil {
		return err
	}
	if !fresh {
		return w.skipped(ctx)
	}
	if err = w.Reach(ctx, gate.AfterClaim); err == nil {
		err = w.insert(ctx)
	}
	if err != nil && w.Forgets {
		err = errors.Join(err, w.Markers.Delete(ctx, w.Key))
	}
	if err != nil {
		return err
	}
	return w.Ack(ctx)
}
