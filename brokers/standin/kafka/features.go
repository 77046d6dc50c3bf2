package kafka

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// supportOldClients removes the features with minimum version 0 from ApiVersions v3.
// kafka-clients 3.6 and 3.7 reject a response with such a feature.
// kfake has no hook to edit a response, so the handler serves a copy fetched at start-up.
func (s *Server) supportOldClients(ctx context.Context) error {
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
	res.Version = 3
	res.SupportedFeatures = slices.DeleteFunc(res.SupportedFeatures, func(f kmsg.ApiVersionsResponseSupportedFeature) bool { return f.MinVersion == 0 })
	// kafka-clients 3.7 can log a stack trace on close if the broker offers telemetry.
	res.ApiKeys = slices.DeleteFunc(res.ApiKeys, func(k kmsg.ApiVersionsResponseApiKey) bool { return k.ApiKey == kmsg.GetTelemetrySubscriptions.Int16() })
	s.cluster.ControlKey(req.Key(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		s.cluster.KeepControl()
		if r.GetVersion() != res.Version {
			return nil, nil, false
		}
		return new(*res), nil, true
	})
	return nil
}
