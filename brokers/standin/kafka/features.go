package kafka

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// supportJavaClients removes from ApiVersions what would break kafka-clients.
// kfake has no hook to edit a response, so the handler serves a copy fetched at start-up.
func (s *Server) supportJavaClients(ctx context.Context) error {
	cl, err := kgo.NewClient(kgo.SeedBrokers(s.cluster.ListenAddrs()...), kgo.DisableClientMetrics())
	if err != nil {
		return err
	}
	defer cl.Close()
	req := kmsg.NewPtrApiVersionsRequest()
	req.ClientSoftwareName, req.ClientSoftwareVersion = "mqlab", "1"
	res, err := req.RequestWith(ctx, cl.SeedBrokers()[0])
	if err != nil {
		return err
	}
	s.cluster.ControlKey(req.Key(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		s.cluster.KeepControl()
		if r.GetVersion() < oldJavaVersion || r.GetVersion() > res.Version {
			return nil, nil, false
		}
		return offer(*res, r.GetVersion()), nil, true
	})
	return nil
}

// oldJavaVersion is the version of ApiVersions that kafka-clients 3.6 and 3.7 send.
const oldJavaVersion = 3

// offer adapts kfake's response for a client.
func offer(res kmsg.ApiVersionsResponse, version int16) *kmsg.ApiVersionsResponse {
	// kfake describes a partition with null lists, on which Java's admin client throws. Metadata serves instead.
	hidden := []kmsg.Key{kmsg.DescribeTopicPartitions}
	if version == oldJavaVersion {
		// These clients reject a feature with minimum version 0, and can log a stack trace on close if there is telemetry.
		hidden = append(hidden, kmsg.GetTelemetrySubscriptions)
		res.SupportedFeatures = slices.DeleteFunc(slices.Clone(res.SupportedFeatures), func(f kmsg.ApiVersionsResponseSupportedFeature) bool {
			return f.MinVersion == 0
		})
	}
	res.Version = version
	res.ApiKeys = slices.DeleteFunc(slices.Clone(res.ApiKeys), func(k kmsg.ApiVersionsResponseApiKey) bool {
		return slices.Contains(hidden, kmsg.Key(k.ApiKey))
	})
	for i, k := range res.ApiKeys {
		if k.ApiKey == kmsg.CreateTopics.Int16() {
			res.ApiKeys[i].MaxVersion = 4 // later responses list the topic's settings, with a source that Java rejects
		}
	}
	return &res
}
