package rocketmq

import (
	"cmp"
	"context"
	"errors"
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
	if err := cmp.Or(s.move(ctx, n.group, n.topic, since), s.move(ctx, n.group, n.retry, time.Time{})); err != nil {
		return fmt.Errorf("move group %s: %w", d.Readers(), err)
	}
	return nil
}

// move sets a group's offsets in all queues of a topic. A missing retry topic has nothing to skip.
func (s *session) move(ctx context.Context, group, topic string, since time.Time) error {
	ends, err := s.ends(ctx, topic)
	if err != nil && !errors.Is(err, brokers.ErrNotFound) {
		return err
	}
	for queue, to := range ends {
		if !since.IsZero() && to > 0 {
			a, err := s.broker.ask(ctx, wire.SearchOffset, fields{"topic": topic, "queueId": strconv.Itoa(queue),
				"timestamp": strconv.FormatInt(since.UnixMilli(), 10)}, nil)
			if err == nil {
				to, err = offset(a)
			}
			if err != nil {
				return err
			}
		}
		if err := s.commitIn(ctx, group, topic, queue, to); err != nil {
			return err
		}
	}
	return nil
}
