package kafka

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mqlab/mqlab/brokers/standin"
)

// TestNotServed checks the table against the server's ApiVersions response.
func TestNotServed(t *testing.T) {
	s, err := Open(t.Context(), standin.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close() //nolint:errcheck // never fails
	cl, err := kgo.NewClient(kgo.SeedBrokers(s.cluster.ListenAddrs()...))
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	res, err := kmsg.NewPtrApiVersionsRequest().RequestWith(t.Context(), cl)
	if err != nil {
		t.Fatal(err)
	}
	served := map[int16]bool{}
	for _, k := range res.ApiKeys {
		served[k.ApiKey] = true
	}
	var missing []string
	for key := range int16(kmsg.MaxKey + 1) {
		if r := kmsg.RequestForKey(key); r != nil && !served[key] {
			missing = append(missing, kmsg.NameForKey(key))
		}
	}
	if diff := cmp.Diff(NotServed(), missing); diff != "" {
		t.Errorf("the table (-), the simulated broker (+):\n%s", diff)
	}
}
