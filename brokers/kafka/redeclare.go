package kafka

import (
	"context"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mqlab/mqlab/brokers"
)

// Redeclare repeats the requests about topics in all that a client has sent on a connection. It leaves out whatever
// the broker refuses.
func (Driver) Redeclare(ctx context.Context, at brokers.Address, requests []byte) error {
	return administer(ctx, at, "mqlab setup", func(s *session) error {
		for all := (kbin.Reader{Src: requests}); len(all.Src) > 0; {
			if r := declarationIn(all.Bytes()); r != nil {
				if _, err := s.client.Request(ctx, r); err != nil {
					return fmt.Errorf("repeat %s: %w", kmsg.NameForKey(r.Key()), s.reason(ctx, err))
				}
			}
		}
		return nil
	})
}

// declarationIn returns nil for a request that changes no topic.
func declarationIn(frame []byte) kmsg.Request {
	in := kbin.Reader{Src: frame}
	key, version := kmsg.Key(in.Int16()), in.Int16()
	in.Int32()          // the correlation ID
	in.NullableString() // the client's ID
	if !slices.Contains([]kmsg.Key{kmsg.CreateTopics, kmsg.DeleteTopics, kmsg.CreatePartitions, kmsg.AlterConfigs, kmsg.IncrementalAlterConfigs}, key) {
		return nil
	}
	r := key.Request()
	if r.SetVersion(version); r.IsFlexible() {
		kmsg.SkipTags(&in)
	}
	if r.ReadFrom(in.Src) != nil {
		return nil
	}
	return r
}
