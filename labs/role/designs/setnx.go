package designs

import (
	"context"
	"errors"

	"github.com/mqlab/mqlab/gate"
)

// SetNX sets a marker in Redis (SET NX) before the work. Redis and the business database
// cannot commit together. After a crash between the two, redeliveries find the marker and skip
// the unfinished work until the marker expires. A handler error has the same result unless the
// handler deletes the marker.
type SetNX struct{ sequential }

// Handle sets the marker in Redis, commits the row, then acknowledges.
func (SetNX) Handle(ctx context.Context, w *Work) error {
	fresh, err := w.Markers.Set(ctx, w.Key)
	if err != nil {
		return err
	}
	if !fresh {
		return w.skipAndAck(ctx)
	}
	if err = w.Reach(ctx, gate.AfterClaim); err == nil {
		err = w.commitRow(ctx)
	}
	if err != nil && w.Forgets {
		err = errors.Join(err, w.Markers.Delete(ctx, w.Key))
	}
	if err != nil {
		return err
	}
	return w.Ack(ctx)
}
