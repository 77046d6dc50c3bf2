package rocketmq

import (
	"context"
	"fmt"
	"slices"
	"unicode/utf16"

	"github.com/apache/rocketmq-client-go/v2/primitive"

	"github.com/mqlab/mqlab/brokers"
)

// PreparePartitions implements brokers.Partitioner.
func (Driver) PreparePartitions(ctx context.Context, at brokers.Address, d brokers.Destination, partitions int) error {
	s, err := open(ctx, at, "")
	if err != nil {
		return err
	}
	defer s.close()
	if _, err := s.ensureTopic(ctx, onWire(d).topic, partitions); err != nil {
		return fmt.Errorf("create topic %s: %w", d.Topic, err)
	}
	return s.prepareGroup(ctx, d)
}

// PartitionOf implements brokers.Partitioner, as SelectMessageQueueByHash does for a String.
func (Driver) PartitionOf(key string, partitions int) int {
	var hash int32
	for _, unit := range utf16.Encode([]rune(key)) {
		hash = 31*hash + int32(unit)
	}
	rest := int(hash) % partitions
	return max(rest, -rest)
}

// Ends implements brokers.Measurer.
func (i *inspector) Ends(ctx context.Context, d brokers.Destination) ([]int64, error) {
	if err := i.reopen(ctx); err != nil {
		return nil, err
	}
	return i.s.ends(ctx, onWire(d).topic)
}

// ends returns the end of each queue on the session's broker that can be written and read.
func (s *session) ends(ctx context.Context, topic string) (ends []int64, err error) {
	r, err := s.route(ctx, topic)
	if err != nil || len(r.Queues) == 0 {
		return nil, err
	}
	for queue := range min(r.Queues[0].Read, r.Queues[0].Write) {
		end, err := s.endOf(ctx, topic, queue)
		if err != nil {
			return nil, err
		}
		ends = append(ends, end)
	}
	return ends, nil
}

// byNumber selects the queue with the number that a message names.
type byNumber struct{}

func (byNumber) Select(m *primitive.Message, all []*primitive.MessageQueue, _ string) *primitive.MessageQueue {
	at := slices.IndexFunc(all, func(q *primitive.MessageQueue) bool { return q.QueueId == m.Queue.QueueId })
	if at < 0 {
		return nil
	}
	return all[at]
}
