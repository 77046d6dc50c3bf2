//go:build linux && (amd64 || arm64)

package servicetest

import (
	"bytes"
	"context"
	"os/signal"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// partitioned are wrong consumers whose defect needs several messages in the same partition.
var partitioned = map[string]struct {
	only string // the fault that must find the defect
	run  func()
}{
	"kafka/leaves-the-batch": {"of a partition", func() {
		k := member()
		stop, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM)
		for stop.Err() == nil {
			k.PollFetches(stop).EachPartition(func(batch kgo.FetchTopicPartition) {
				if stop.Err() != nil || batch.Records == nil {
					return
				}
				for _, r := range batch.Records {
					if stop.Err() == nil {
						time.Sleep(20 * time.Millisecond)
						markDone(string(r.Key))
					}
				}
				k.commit(batch.Records[len(batch.Records)-1])
			})
		}
	}},
	"kafka/last-messages-first": {"at a write after its ack", func() {
		k := member(kgo.AutoCommitInterval(1500 * time.Millisecond))
		for {
			records := k.PollFetches(context.Background()).Records()
			slices.SortFunc(records, func(a, b *kgo.Record) int { return bytes.Compare(b.Key, a.Key) })
			for _, r := range records {
				go func() { markDone(string(r.Key)); k.MarkCommitRecords(r) }()
				time.Sleep(5 * time.Millisecond)
			}
		}
	}},
}

func TestPartitionsHideNoDefect(t *testing.T) {
	t.Parallel()
	for name, p := range partitioned {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test := newTopicTest(t, name)
			test.Lab.Scenario.Test.Partitions, test.Setup.Choice.Only = 3, []string{p.only}
			expectRecorded(t, test, notSafe)
		})
	}
}
