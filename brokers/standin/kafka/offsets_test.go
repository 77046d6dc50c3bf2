package kafka

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mqlab/mqlab/brokers/standin"
)

func TestNewGroupHasNoOffsets(t *testing.T) {
	s, err := Open(t.Context(), standin.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close() //nolint:errcheck // never fails
	if err := s.cluster.CreateTopic("orders", 1, nil); err != nil {
		t.Fatal(err)
	}
	cl, err := kgo.NewClient(kgo.SeedBrokers(strings.TrimPrefix(s.URL(), "kafka://")))
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	req := kmsg.NewPtrOffsetFetchRequest()
	req.Group, req.Topics = "new", []kmsg.OffsetFetchRequestTopic{{Topic: "orders", Partitions: []int32{0}}}
	res, err := req.RequestWith(t.Context(), cl)
	if err != nil || res.ErrorCode != 0 || len(res.Topics) != 1 || res.Topics[0].Partitions[0].Offset != -1 {
		t.Errorf("%+v, %v", res, err)
	}
}
