package tap

import (
	"cmp"
	"context"
	"math/big"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mqlab/mqlab/observe/wire"
)

// fetching notes where the program reads. A topic counts as subscribed when the instance has
// all of its positions.
func (t *tap) fetching(ctx context.Context, r *kmsg.FetchRequest) (subscribed []wire.Subscription) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, topic := range r.Topics {
		name := cmp.Or(topic.Topic, t.names[topic.TopicID])
		for _, x := range topic.Partitions {
			at := t.partition(name, topic.TopicID, x.Partition)
			t.offsets.Of(ctx).Ask(wire.Position{Partition: at, Offset: x.FetchOffset})
		}
		if !t.announced[name] {
			t.unannounced[name] = true
		}
	}
	for name := range t.unannounced { // a fetch session does not repeat its topics
		if !t.positioned(ctx, name) {
			continue
		}
		delete(t.unannounced, name)
		t.announced[name] = true
		for _, group := range t.groups[name] {
			subscribed = append(subscribed, t.subscription(name, group))
		}
		if t.groups[name] == nil {
			subscribed = append(subscribed, wire.Subscription{To: name, Groupless: true})
		}
	}
	return subscribed
}

// shortPollMillis is how long an empty fetch takes while the program has uncommitted messages.
const shortPollMillis = 50

// shorten ends a long poll early for a wire.Pacer, and reports whether the request has changed.
// In clients with a single connection, such as Sarama, a commit waits behind the fetch. A
// subscription that is not yet reported waits for the next fetch, too, and so does a partition that another instance hands over.
func (t *tap) shorten(ctx context.Context, r kmsg.Request) bool {
	_, paced := t.watch.(wire.Pacer)
	fetch, fetches := r.(*kmsg.FetchRequest)
	// A long poll would run into the client's timeout while the client's clock skips.
	if fetches && wire.Settling(t.watch) {
		now := time.Now()
		period := t.pollers.length(t, now)
		t.offsets.PollMillis.Store(min(fetch.MaxWaitMillis, int32(period.Milliseconds())))
		fetch.MaxWaitMillis = min(fetch.MaxWaitMillis, int32(untilNextRound(period, now).Milliseconds()))
		return true
	}
	if due := paced && fetches && (len(t.unannounced) > 0 || t.offsets.Uncommitted() || t.shares(ctx)); !due {
		return false
	}
	fetch.MaxWaitMillis = min(fetch.MaxWaitMillis, shortPollMillis)
	return true
}

// fetched tells the watcher about the records of a response, or removes the records.
func (t *tap) fetched(ctx context.Context, r *kmsg.FetchRequest, a *kmsg.FetchResponse) error {
	withhold := sync.OnceValue(func() bool { return ctx.Err() != nil || wire.Withhold(t.watch) })
	var o kgo.ProcessFetchPartitionOpts
	if r.IsolationLevel == 1 {
		o.IsolationLevel = kgo.ReadCommitted()
	}
	for _, topic := range a.Topics {
		for i := range topic.Partitions {
			x := &topic.Partitions[i]
			t.mu.Lock()
			at := t.partition(topic.Topic, topic.TopicID, x.Partition)
			groupless := t.groups[at.Topic] == nil
			t.mu.Unlock()
			o.Offset = t.offsets.Of(ctx).Asked(at)
			got, next := kgo.ProcessFetchPartition(o, x, t.decompressor, nil)
			if len(got.Records) > 0 && withhold() {
				x.RecordBatches, x.HighWatermark, x.LastStableOffset = []byte{}, o.Offset, o.Offset
				continue
			}
			if err := t.offsets.Deliver(ctx, t.watch, deliveries(at, got.Records, groupless), wire.Position{Partition: at, Offset: next}); err != nil {
				return err
			}
		}
	}
	return nil
}

func deliveries(at wire.Partition, records []*kgo.Record, groupless bool) (ds []*wire.Delivery) {
	for _, r := range records {
		d := &wire.Delivery{Body: r.Value, Labels: labels(r), From: at.Topic, At: wire.Position{Partition: at, Offset: r.Offset}, Groupless: groupless}
		for _, h := range r.Headers {
			if h.Key == "messageId" {
				d.ID = string(h.Value)
			}
		}
		ds = append(ds, d)
	}
	return ds
}

// labels joins a record's key and header values. A key of 4 or 8 bytes is also read as a
// number, as Kafka's integer serializers write it.
func labels(r *kgo.Record) string {
	all := []string{string(r.Key)}
	if len(r.Key) == 4 || len(r.Key) == 8 {
		all = append(all, new(big.Int).SetBytes(r.Key).String())
	}
	for _, h := range r.Headers {
		all = append(all, string(h.Value))
	}
	return strings.Join(all, " ")
}
