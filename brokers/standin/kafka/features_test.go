package kafka

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/mqlab/mqlab/brokers/standin"
)

func TestJavaClientsAreOfferedOnlyWhatTheyCanRead(t *testing.T) {
	s, err := Open(t.Context(), standin.Options{User: "user", Password: "secret"})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close() //nolint:errcheck // Close never fails
	for version, want := range map[int16]bool{3: false, 4: true} {
		req, versions := kmsg.NewPtrApiVersionsRequest(), kversion.Stable()
		req.ClientSoftwareName, req.ClientSoftwareVersion = "test", "1"
		versions.SetMaxKeyVersion(req.Key(), version)
		cl, err := kgo.NewClient(kgo.SeedBrokers(s.cluster.ListenAddrs()...), kgo.MaxVersions(versions), kgo.DisableClientMetrics())
		if err != nil {
			t.Fatal(err)
		}
		res, err := req.RequestWith(t.Context(), cl.SeedBrokers()[0])
		cl.Close()
		if err != nil {
			t.Fatal(err)
		}
		if kversion.FromApiVersionsResponse(res).HasKey(kmsg.DescribeTopicPartitions.Int16()) {
			t.Errorf("v%d offers DescribeTopicPartitions", version)
		}
		if newest, _ := kversion.FromApiVersionsResponse(res).LookupMaxKeyVersion(kmsg.CreateTopics.Int16()); newest != 4 {
			t.Errorf("v%d offers CreateTopics v%d", version, newest)
		}
		got := slices.ContainsFunc(res.SupportedFeatures, func(f kmsg.ApiVersionsResponseSupportedFeature) bool { return f.MinVersion == 0 })
		telemetry := kversion.FromApiVersionsResponse(res).HasKey(kmsg.GetTelemetrySubscriptions.Int16())
		if got != want || telemetry != want || len(res.SupportedFeatures) == 0 || len(res.ApiKeys) == 0 {
			t.Errorf("v%d: %d API keys, telemetry %t, features %v", version, len(res.ApiKeys), telemetry, res.SupportedFeatures)
		}
	}
}
