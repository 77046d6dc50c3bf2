package rocketmq

import (
	"context"
	"encoding/json"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/internal/simclock"
)

// clock advances a simulated broker over the connections of an inspector.
type clock struct{ *inspector }

// OpenClock implements brokers.ClockOpener.
func (Driver) OpenClock(ctx context.Context, at brokers.Address) (brokers.Clock, error) {
	s, err := open(ctx, at, "")
	if err != nil {
		return nil, err
	}
	return clock{&inspector{at: at, s: s}}, nil
}

func (c clock) Advance(ctx context.Context, by time.Duration) (time.Duration, string, error) {
	answer, err := c.s.broker.ask(ctx, simclock.Code, fields{simclock.Param: by.String()}, nil)
	if err != nil {
		return 0, "", err
	}
	var next simclock.Due
	err = json.Unmarshal(answer.Body, &next)
	return next.In, next.Place, err
}
