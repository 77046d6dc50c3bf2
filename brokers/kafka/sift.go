package kafka

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mqlab/mqlab/brokers"
)

// Sift implements brokers.Sifter. A group without an offset waits for the whole partition.
func (Driver) Sift(
	ctx context.Context, at brokers.Address, d brokers.Destination, choose func(brokers.Message) brokers.Choice,
) (result brokers.Sifted, err error) {
	s, err := open(at, "mqlab cleanup", kgo.KeepControlRecords()) // a partition may end with a transaction's marker
	if err != nil {
		return result, err
	}
	defer s.close()
	var unread map[int32]span
	if err = retry(ctx, func() (err error) { unread, err = s.unread(ctx, d); return err }); err != nil {
		return result, err
	}
	topic, to := d.OnWire(d.Topic), kadm.Offsets{}
	choice := brokers.Keep
	for partition, records := range unread {
		if result.Waiting += records.end - records.from; choice == brokers.KeepRest {
			continue
		}
		var cursor brokers.SiftCursor
		err := s.browse(ctx, topic, partition, records, func(r *kgo.Record) bool {
			choice = choose((&delivery{r: r}).Message())
			result.Advance(&cursor, r.Offset, choice)
			return choice != brokers.KeepRest
		})
		if err != nil {
			return result, fmt.Errorf("look through topic %s: %w", d.Topic, s.reason(ctx, err))
		}
		if cursor.Commit > 0 {
			to.AddOffset(topic, partition, cursor.Commit, -1)
		}
	}
	if len(to) == 0 {
		return result, nil
	}
	return result, s.commitFor(ctx, d, to)
}

// span is a range of offsets. It does not include end.
type span struct{ from, end int64 }

// unread returns the records that the group has not committed, by partition.
func (s *session) unread(ctx context.Context, d brokers.Destination) (map[int32]span, error) {
	i := inspector{s}
	positions, err := i.positions(ctx, d)
	if err != nil {
		return nil, err
	}
	begins, beginErr := i.offsets(ctx, d, s.admin.ListStartOffsets)
	ends, endErr := i.offsets(ctx, d, s.admin.ListEndOffsets)
	unread := map[int32]span{}
	for partition, end := range ends {
		if from := max(begins[partition], positions[partition]); from < end {
			unread[partition] = span{from, end}
		}
	}
	return unread, errors.Join(beginErr, endErr)
}

// browse reads records without a group, until visit returns false.
func (s *session) browse(ctx context.Context, topic string, partition int32, records span, visit func(*kgo.Record) bool) error {
	s.client.AddConsumePartitions(map[string]map[int32]kgo.Offset{topic: {partition: kgo.NewOffset().At(records.from)}})
	defer s.client.RemoveConsumePartitions(map[string][]int32{topic: {partition}})
	for {
		fetches := s.client.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			return err
		}
		for r := range fetches.RecordsAll() {
			if more := r.Attrs.IsControl() || visit(r); !more || r.Offset+1 >= records.end {
				return nil
			}
		}
	}
}
