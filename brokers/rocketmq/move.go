package rocketmq

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/mqlab/mqlab/brokers"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// Move sets the group's offset and skips the messages in the group's retry topic.
func (Driver) Move(ctx context.Context, at brokers.Address, d brokers.Destination, since time.Time) error {
	n := onWire(d)
	s, err := open(ctx, at, n.topic)
	if err != nil {
		return err
	}
	defer s.close()
	for _, topic := range n.read() {
		to, err := s.maxOffset(ctx, topic)
		seekByTime := topic == n.topic && !since.IsZero() && to > 0
		if err == nil && seekByTime {
			var a *wire.Frame
			a, err = s.broker.ask(ctx, wire.SearchOffset, fields{"topic": topic, "queueId": "0", "timestamp": strconv.FormatInt(since.UnixMilli(), 10)}, nil)
			if err == nil {
				to, err = offset(a)
			}
		}
		if err == nil {
			err = s.commit(ctx, n.group, topic, to)
		}
		if err != nil {
			return fmt.Errorf("move group %s: %w", d.Readers(), err)
		}
	}
	return nil
}
