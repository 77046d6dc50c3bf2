package pulsar

import (
	"context"
	"net/http"
	"net/url"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/internal/simclock"
)

// clock advances a simulated broker over the connections of an inspector.
type clock struct{ *inspector }

// OpenClock implements brokers.ClockOpener.
func (Driver) OpenClock(ctx context.Context, at brokers.Address) (brokers.Clock, error) {
	a, err := enter(ctx, at)
	if err != nil {
		return nil, err
	}
	return clock{newInspector(a)}, nil
}

func (c clock) Advance(ctx context.Context, by time.Duration) (time.Duration, string, error) {
	var next simclock.Due
	query := url.Values{simclock.Param: {by.String()}}.Encode()
	err := c.a.call(ctx, http.MethodPost, simclock.Path, query, "", &next)
	return next.In, next.Place, err
}
