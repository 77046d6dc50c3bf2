package kafka

import (
	"context"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mqlab/mqlab/brokers"
)

// PreparePartitions implements brokers.Partitioner.
func (Driver) PreparePartitions(ctx context.Context, at brokers.Address, d brokers.Destination, partitions int) error {
	return administer(ctx, at, "mqlab setup", func(s *session) error { return s.createTopic(ctx, d, partitions) })
}

// PartitionOf implements brokers.Partitioner.
func (Driver) PartitionOf(key string, partitions int) int {
	return kgo.StickyKeyPartitioner(nil).ForTopic("").Partition(&kgo.Record{Key: []byte(key)}, partitions)
}

// Ends implements brokers.Measurer.
func (i *inspector) Ends(ctx context.Context, d brokers.Destination) (ends []int64, err error) {
	err = retry(ctx, func() error {
		at, err := i.offsets(ctx, d, i.s.admin.ListEndOffsets)
		ends = make([]int64, len(at))
		for partition := range ends {
			ends[partition] = at[int32(partition)]
		}
		return err
	})
	return ends, err
}
