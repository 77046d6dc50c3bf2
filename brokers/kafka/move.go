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

// Move commits other offsets for the group. Members that never said goodbye are shown
// out first: positions are taken from members or for an empty group only.
func (Driver) Move(ctx context.Context, at brokers.Address, d brokers.Destination, since time.Time) error {
	return administer(ctx, at, "mqlab move", func(s *session) error {
		ms, err := s.members(ctx, d)
		if err != nil {
			return err
		}
		group, topic := d.OnWire(d.Readers()), d.OnWire(d.Topic)
		for _, m := range ms {
			if err := s.showOut(ctx, group, m); err != nil {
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
			select { // a leaving member is gone a moment after the answer
			case <-ctx.Done():
			case <-time.After(askAgain):
				err = nil
			}
		}
		if err != nil {
			return fmt.Errorf("move group %s: %w", d.Readers(), s.reason(ctx, err))
		}
		return nil
	})
}
