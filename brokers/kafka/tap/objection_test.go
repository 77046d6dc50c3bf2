package tap

import (
	"errors"
	"net/url"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/observe/wire/wiretest"
)

// witnessed returns a stage whose proxy reports to a diary.
func witnessed(t *testing.T, d *wiretest.Diary) *stage {
	t.Helper()
	s := open(t, 1)
	p, err := wire.ListenAt(t.Context(), 0, Protocol(), &url.URL{Scheme: "kafka", Host: s.cluster.ListenAddrs()[0]}, d)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	s.proxy = p
	return s
}

func produce(t *testing.T, cl *kgo.Client, body string) error {
	return cl.ProduceSync(t.Context(), &kgo.Record{Topic: "orders", Value: []byte(body)}).FirstErr()
}

func TestPublishFaults(t *testing.T) {
	d := &wiretest.Diary{Faults: map[string]error{"b": wire.ErrRefuse, "d": wire.ErrLoseConfirm}}
	s := witnessed(t, d)
	cl := s.client(t)
	for i, want := range []error{nil, kerr.InvalidRecord, nil, nil} {
		if err := produce(t, cl, string(rune('a'+i))); !errors.Is(err, want) {
			t.Errorf("message %d: %v, want %v", i, err, want)
		}
	}
	ends, err := kadm.NewClient(cl).ListEndOffsets(t.Context(), "orders")
	if end := ends["orders"][0].Offset; err != nil || end != 3 || len(d.Lines()) != 4 {
		t.Errorf("the topic ends at %d: %v, %q", end, err, d.Lines())
	}
}

func TestRetriedBatchCountsAgain(t *testing.T) {
	d := &wiretest.Diary{}
	s := witnessed(t, d)
	s.cluster.ControlKey(int16(kmsg.Produce), func(r kmsg.Request) (kmsg.Response, error, bool) {
		a := refusal(r).(*kmsg.ProduceResponse)
		a.Topics[0].Partitions[0].ErrorCode = kerr.NotEnoughReplicas.Code
		return a, nil, true
	})
	err := produce(t, s.client(t, kgo.MetadataMinAge(10*time.Millisecond)), "a")
	want := []string{"published a", "not taken a to orders: NOT_ENOUGH_REPLICAS", "published a"}
	if err != nil || !slices.Equal(d.Lines(), want) {
		t.Errorf("%v, %q", err, d.Lines())
	}
}

func TestFencedTransactionIsNotTaken(t *testing.T) {
	d := &wiretest.Diary{}
	s := witnessed(t, d)
	old := s.client(t, kgo.TransactionalID("mover"))
	if err := errors.Join(old.BeginTransaction(), produce(t, old, "a")); err != nil {
		t.Fatal(err)
	}
	if _, _, err := s.client(t, kgo.TransactionalID("mover")).ProducerID(t.Context()); err != nil {
		t.Fatal(err)
	}
	if old.EndTransaction(t.Context(), kgo.TryCommit) == nil {
		t.Fatal("the producer is not fenced")
	}
	d.Told(t, "not taken a to orders: ")
}

func TestRefusedCommit(t *testing.T) {
	d := &wiretest.Diary{}
	commit := kmsg.NewPtrOffsetCommitRequest()
	commit.Group, commit.MemberID, commit.Generation = "ledger", "zombie", 7
	commit.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: "orders",
		Partitions: []kmsg.OffsetCommitRequestTopicPartition{{}}}}
	if _, err := commit.RequestWith(t.Context(), witnessed(t, d).client(t)); err != nil {
		t.Fatal(err)
	}
	d.Told(t, "complained: ")
}
