package kafka

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mqlab/mqlab/brokers"
	wire "github.com/mqlab/mqlab/brokers/wire/kafka"
)

// Listen implements brokers.Listener with a client that has no group.
func (Driver) Listen(ctx context.Context, at brokers.Address, l brokers.Listening) error {
	s, err := open(at, "mqlab record", kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	if err != nil {
		return err
	}
	defer s.close()
	if err := s.position(ctx, l); err != nil {
		return err
	}
	l.Ready()
	polling, cancel := s.during(ctx)
	defer cancel()
	for {
		fetches := s.client.PollFetches(polling)
		if err := fetches.Err(); err != nil {
			return fmt.Errorf("read topic %s: %w", l.Topic, s.reason(ctx, err))
		}
		for r := range fetches.RecordsAll() {
			l.Take(wire.Sample(l.Topic, r))
		}
	}
}

// position makes the client read all partitions.
func (s *session) position(ctx context.Context, l brokers.Listening) error {
	d, list := brokers.Destination{Topic: l.Topic}, s.admin.ListEndOffsets
	if l.Earlier {
		list = s.admin.ListStartOffsets
	}
	if _, err := s.topic(ctx, d); err != nil {
		return err
	}
	return retry(ctx, func() error {
		offsets, err := (&inspector{s}).offsets(ctx, d, list)
		if err != nil {
			return err
		}
		from := map[int32]kgo.Offset{}
		for partition, offset := range offsets {
			from[partition] = kgo.NewOffset().At(offset)
		}
		s.client.AddConsumePartitions(map[string]map[int32]kgo.Offset{l.Topic: from})
		return nil
	})
}
