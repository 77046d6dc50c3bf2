//go:build linux && (amd64 || arm64)

package servicetest

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/apache/pulsar-client-go/pulsar"
	pulsarlog "github.com/apache/pulsar-client-go/pulsar/log"
	push "github.com/apache/rocketmq-client-go/v2/consumer"
	"github.com/apache/rocketmq-client-go/v2/primitive"
	"github.com/apache/rocketmq-client-go/v2/rlog"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

const group = queue + "-group"

// topicPrograms are consumers whose true behaviour is known. A name begins with the broker. A
// program without a cause is safe.
var topicPrograms = map[string]struct {
	cause cause
	run   func()
}{
	"kafka/idempotent": {none, func() { member().once(markDone) }},
	"kafka/kip-848":    {none, func() { member(kgo.ServerSideBalancer()).once(markDone) }},
	"kafka/appends":    {redone, func() { member().once(book) }},
	"kafka/latest":     {startsAtLatest, func() { member(kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd())).once(markDone) }},
	"kafka/first-message-is-slow": {committedEarly, func() {
		k, cold := member(), time.Second
		k.each(func(r *kgo.Record) {
			time.AfterFunc(cold, func() {
				markDone(string(r.Key))
				k.MarkCommitRecords(r)
				check(k.CommitMarkedOffsets(context.Background()))
			})
			cold = 0
		})
	}},
	"kafka/timer-after-work": {none, func() {
		k := member(kgo.AutoCommitInterval(must(time.ParseDuration(cmp.Or(os.Getenv("TIMER"), "2s")))))
		k.each(func(r *kgo.Record) {
			markDone(string(r.Key))
			k.MarkCommitRecords(r)
		})
	}},
	"kafka/timer-between-writes": {timerCommit, func() {
		k := member(kgo.AutoCommitInterval(3 * time.Second))
		k.each(func(r *kgo.Record) {
			chatter(1)
			k.MarkCommitRecords(r)
			markDone(string(r.Key))
		})
	}},
	"kafka/one-too-low": {offsetTooLow, func() {
		k := member()
		k.each(func(r *kgo.Record) {
			book(string(r.Key))
			r.Offset--
			k.commit(r)
		})
	}},
	"kafka/one-too-high": {offsetTooHigh, func() {
		k := member()
		k.each(func(r *kgo.Record) {
			markDone(string(r.Key))
			r.Offset++
			k.commit(r)
		})
	}},
	"kafka/timer-in-the-polling-thread": {timerCommit, func() {
		// A busy machine delays the work, and the commit must still follow it by more than timing.SlowTimer.
		const period = 5 * time.Second
		k, due := member(), time.Now().Add(period)
		for buffer := []*kgo.Record(nil); ; {
			ctx, cancel := context.WithTimeout(context.Background(), 300*time.Millisecond)
			records := k.PollFetches(ctx).Records()
			cancel()
			for buffer = append(buffer, records...); len(records) == 0 && len(buffer) > 0; buffer = buffer[1:] {
				markDone(string(buffer[0].Key))
			}
			if time.Now().After(due) {
				check(k.CommitUncommittedOffsets(context.Background()))
				due = time.Now().Add(period)
			}
		}
	}},
	"kafka/every-third-without-flush": {eventLost, func() {
		k := member(kgo.ProducerLinger(0))
		k.each(func(r *kgo.Record) {
			markDone(string(r.Key))
			k.Produce(context.Background(), &kgo.Record{Topic: "events", Key: r.Key}, nil)
			if time.Sleep(100 * time.Millisecond); r.Offset%3 == 2 {
				k.commit(r)
			}
		})
	}},
	"kafka/skips-without-commit": {skipped, func() {
		k := member()
		k.each(func(r *kgo.Record) {
			if claim(string(r.Key)) {
				markDone(string(r.Key))
				k.commit(r)
			}
		})
	}},
	"kafka/own-offsets": {none, func() { resume("ledger").each(func(r *kgo.Record) { book(string(r.Key)) }) }},
	"kafka/own-offsets-first": {startsLater, func() {
		resume("offsets").each(func(r *kgo.Record) {
			appendLine("offsets", fmt.Sprint(r.Offset))
			markDone(string(r.Key))
		})
	}},
	"kafka/event-not-awaited": {eventLost, func() {
		k := member(kgo.AutoCommitInterval(200*time.Millisecond), kgo.ProducerLinger(0))
		k.each(func(r *kgo.Record) {
			k.Produce(context.Background(), &kgo.Record{Topic: "events", Key: r.Key}, nil)
			time.Sleep(30 * time.Millisecond)
			markDone(string(r.Key))
			k.MarkCommitRecords(r)
		})
	}},
	"kafka/event-awaited-too-late": {eventLost, func() {
		k := member(kgo.ProducerLinger(0))
		k.each(func(r *kgo.Record) {
			ctx := context.Background()
			if !exists("done/" + string(r.Key)) {
				check(k.ProduceSync(ctx, &kgo.Record{Topic: "events", Key: r.Key, Value: []byte("begun")}).FirstErr())
				k.Produce(ctx, &kgo.Record{Topic: "events", Key: r.Key}, nil)
				time.Sleep(30 * time.Millisecond)
				markDone(string(r.Key))
				check(k.Flush(ctx))
			}
			check(k.CommitRecords(ctx, r))
		})
	}},

	"pulsar/idempotent": {none, func() {
		for m := range subscribe() {
			markDone(m.Key())
			check(m.Ack(m.Message))
		}
	}},
	"pulsar/appends": {redone, func() {
		for m := range subscribe() {
			book(m.Key())
			check(m.AckCumulative(m.Message))
		}
	}},
	"pulsar/grouped-ack-first": {ackedEarly, func() {
		for m := range subscribe() {
			check(m.Ack(m.Message))
			markDone(m.Key())
		}
	}},

	"rocketmq/idempotent": {none, func() { listen(markDone) }},
	"rocketmq/hands-off":  {committedEarly, func() { listen(func(id string) { go markDone(id) }) }},
}

// book is work that is not idempotent.
func book(id string) { appendLine("ledger", id) }

func address(usual string) string { return cmp.Or(os.Getenv("ADDRESS"), usual) }

type reader struct{ *kgo.Client }

func kafkaOptions(more ...kgo.Opt) []kgo.Opt {
	if encrypts() {
		more = append(more, kgo.DialTLS())
	}
	if password := os.Getenv("PLAIN"); password != "" {
		more = append(more, kgo.SASL(plain.Auth{User: "app", Pass: password}.AsMechanism()))
	}
	if password := os.Getenv("SCRAM"); password != "" {
		more = append(more, kgo.SASL(scram.Auth{User: "app", Pass: password}.AsSha512Mechanism()))
	}
	return append([]kgo.Opt{kgo.SeedBrokers(address("localhost:9092")), kgo.DisableClientMetrics(), kgo.AllowAutoTopicCreation(), kgo.MetadataMinAge(100 * time.Millisecond)}, more...)
}

// member joins the group. Its timer commits only the records that the program has marked.
func member(more ...kgo.Opt) reader {
	return reader{must(kgo.NewClient(kafkaOptions(append(more, kgo.ConsumerGroup(group), kgo.ConsumeTopics(queue), kgo.AutoCommitMarks())...)...))}
}

// resume reads without a group. The number of lines in a file is the offset.
func resume(file string) reader {
	next := kgo.NewOffset().At(int64(strings.Count(contentOf(file), "\n")))
	if os.Getenv("LATEST") != "" && !exists("done/started") {
		markDone("started")
		next = next.AtEnd()
	}
	return reader{must(kgo.NewClient(kafkaOptions(kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{queue: {0: next}}))...))}
}

func (k reader) each(handle func(*kgo.Record)) {
	for {
		k.PollFetches(context.Background()).EachRecord(handle)
	}
}

func (k reader) commit(r *kgo.Record) { check(k.CommitRecords(context.Background(), r)) }

func (k reader) once(handle func(id string)) {
	k.each(func(r *kgo.Record) {
		handle(string(r.Key))
		k.commit(r)
	})
}

func subscribe() <-chan pulsar.ConsumerMessage {
	o := pulsar.ClientOptions{URL: "pulsar://" + address("localhost:6650"), Logger: pulsarlog.DefaultNopLogger()}
	if encrypts() {
		o.URL, o.TLSValidateHostname, o.Authentication = "pulsar+ssl://pulsar:6651", true, pulsar.NewAuthenticationToken("of production")
	}
	client := must(pulsar.NewClient(o))
	return must(client.Subscribe(pulsar.ConsumerOptions{Topic: queue, SubscriptionName: group})).Chan()
}

func listen(handle func(id string)) {
	rlog.SetLogLevel("fatal")
	c := must(push.NewPushConsumer(push.WithGroupName(group), push.WithTls(encrypts()), push.WithNameServer([]string{address("127.0.0.1:9876")})))
	check(c.Subscribe(queue, push.MessageSelector{}, func(_ context.Context, ms ...*primitive.MessageExt) (push.ConsumeResult, error) {
		handle(strings.TrimSpace(ms[0].GetKeys()))
		return push.ConsumeSuccess, nil
	}))
	check(c.Start())
	select {}
}
