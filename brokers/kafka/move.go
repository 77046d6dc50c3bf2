package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/mqlab/mqlab/brokers"
)

// Move commits new offsets for the group.
func (Driver) Move(ctx context.Context, at brokers.Address, d brokers.Destination, since time.Time) error {
	return administer(ctx, at, "mqlab move", func(s *session) (err error) {
		var to kadm.ListedOffsets
		if topic := d.OnWire(d.Topic); since.IsZero() {
			to, err = s.admin.ListEndOffsets(ctx, topic)
		} else {
			to, err = s.admin.ListOffsetsAfterMilli(ctx, since.UnixMilli(), topic)
		}
		if err = cmp.Or(err, to.Error()); err != nil {
			return fmt.Errorf("move group %s: %w", d.Readers(), s.reason(ctx, err))
		}
		return s.commitFor(ctx, d, to.Offsets())
	})
}

// commitFor commits offsets on behalf of a group. Kafka accepts a commit from a non-member only
// if the group is empty, so commitFor first removes leftover members.
func (s *session) commitFor(ctx context.Context, d brokers.Destination, to kadm.Offsets) error {
	if err := s.removeMembers(ctx, d); err != nil {
		return err
	}
	group := d.OnWire(d.Readers())
	for {
		err := s.admin.CommitAllOffsets(ctx, group, to)
		if err == nil {
			return nil
		}
		if !errors.Is(err, kerr.UnknownMemberID) || ctx.Err() != nil {
			return fmt.Errorf("move group %s: %w", d.Readers(), s.reason(ctx, err))
		}
		select { // the broker removes a member shortly after responding
		case <-ctx.Done():
		case <-time.After(pollInterval):
		}
	}
}
