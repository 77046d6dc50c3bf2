package pulsar

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/mqlab/mqlab/brokers"
)

// Move resets the subscription's cursor, or skips the whole backlog if since is zero.
func (Driver) Move(ctx context.Context, at brokers.Address, d brokers.Destination, since time.Time) error {
	a, err := enter(ctx, at)
	if err != nil {
		return err
	}
	to := "/skip_all"
	if !since.IsZero() {
		to = "/resetcursor/" + strconv.FormatInt(since.UnixMilli(), 10)
	}
	if err := a.call(ctx, http.MethodPost, a.path(d)+"/subscription/"+d.OnWire(d.Readers())+to, "", "", nil); err != nil {
		return fmt.Errorf("move subscription %s: %w", d.Readers(), err)
	}
	return nil
}
