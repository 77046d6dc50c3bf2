package kafka

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/mqlab/mqlab/brokers"
)

// Move commits new offsets for the group. Kafka accepts a commit from a non-member only
// if the group is empty, so Move first removes leftover members.
func (Driver) Move(ctx context.Context, at brokers.Address, d brokers.Destination, since time.Time) error {
	return administer(ctx, at, "mqlab move", func(s *session) error {
		ms, err := s.members(ctx, d)
		if err != nil {
			return err
		}
		group, topic := d.OnWire(d.Readers()), d.OnWire(d.Topic)
		for _, m := range ms {
			if err := s.removeMember(ctx, group, m); err != nil {
				return fmt.Errorf("remove a member of group %s: %w", d.Readers(), s.reason(ctx, err))
			}
		}
		var to kadm.ListedOffsets
		if since.IsZero() {
			to, err = s.admin.ListEndOffsets(ctx, topic)
		} else {
			to, err = s.admin.ListOffsetsAfterMilli(ctx, since.UnixMilli(), topic)
		}
		if err == nil {
			err = to.Error()
		}
		for err == nil {
			err = s.admin.CommitAllOffsets(ctx, group, to.Offsets())
			if !errors.Is(err, kerr.UnknownMemberID) || ctx.Err() != nil {
				break
			}
			select { // the broker removes a member shortly after responding
			case <-ctx.Done():
			case <-time.After(pollInterval):
				err = nil
			}
		}
		if err != nil {
			return fmt.Errorf("move group %s: %w", d.Readers(), s.reason(ctx, err))
		}
		return nil
	})
}
