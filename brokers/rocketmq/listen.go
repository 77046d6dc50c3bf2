package rocketmq

import (
	"context"
	"fmt"
	"time"

	"github.com/mqlab/mqlab/brokers"
)

// Listen implements brokers.Listener. It pulls as RocketMQ's own tools do, without joining a group.
func (Driver) Listen(ctx context.Context, at brokers.Address, l brokers.Listening) error {
	const interval = 50 * time.Millisecond
	s, err := open(ctx, at, l.Topic)
	if err != nil {
		return err
	}
	defer s.close()
	offsets, err := s.ends(ctx, l.Topic)
	if err != nil {
		return err
	}
	if l.Earlier {
		clear(offsets)
	}
	l.Ready()
	for {
		for queue, offset := range offsets {
			next, messages, err := s.pull(ctx, toolsGroup, l.Topic, queue, "*", offset, false)
			if err != nil {
				return fmt.Errorf("read topic %s: %w", l.Topic, err)
			}
			offsets[queue] = next
			for _, m := range messages {
				l.Take(m.Sample())
			}
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(interval):
		}
	}
}
