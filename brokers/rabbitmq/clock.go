package rabbitmq

import (
	"context"
	"encoding/json"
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
	i, err := openInspector(ctx, at)
	if err != nil {
		return nil, err
	}
	return clock{i}, nil
}

func (c clock) Advance(ctx context.Context, by time.Duration) (time.Duration, string, error) {
	u := *c.admin
	u.Path, u.RawQuery = "/"+simclock.Path, url.Values{simclock.Param: {by.String()}}.Encode()
	answer, err := c.manage(ctx, http.MethodPost, u)
	if err != nil {
		return 0, "", err
	}
	var next simclock.Due
	err = json.Unmarshal(answer, &next)
	return next.In, next.Place, err
}
