package kafka

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mqlab/mqlab/brokers"
)

// Empty implements brokers.Emptier. It fails while a transaction is open, because its abort would later reach a new topic
// of the same name.
func (Driver) Empty(ctx context.Context, at brokers.Address) error {
	return administer(ctx, at, "mqlab cleanup", func(s *session) error {
		open, err := s.admin.ListTransactions(ctx, nil, []string{"Ongoing", "PrepareCommit", "PrepareAbort"})
		if err != nil {
			return fmt.Errorf("list the transactions: %w", s.reason(ctx, err))
		}
		if len(open) > 0 {
			return errors.New("empty the broker: a transaction is open")
		}
		if err := s.removeAllGroups(ctx); err != nil {
			return err
		}
		return s.removeAllTopics(ctx)
	})
}

func (s *session) removeAllGroups(ctx context.Context) error {
	groups, err := s.admin.ListGroups(ctx)
	if err != nil {
		return fmt.Errorf("list the groups: %w", s.reason(ctx, err))
	}
	for name := range groups {
		if err := s.removeGroup(ctx, brokers.Destination{Group: name}); err != nil {
			return err
		}
	}
	return nil
}

// removeAllTopics returns once the broker has learned of the deletions, which is shortly after the controller.
func (s *session) removeAllTopics(ctx context.Context) error {
	for {
		answer, err := kmsg.NewPtrMetadataRequest().RequestWith(ctx, s.client) // the client's own list is cached
		if err != nil {
			return fmt.Errorf("list the topics: %w", s.reason(ctx, err))
		}
		topics := slices.DeleteFunc(answer.Topics, func(t kmsg.MetadataResponseTopic) bool { return t.IsInternal })
		if len(topics) == 0 {
			return nil
		}
		for _, t := range topics {
			if err := s.removeTopic(ctx, brokers.Destination{Topic: text(t.Topic)}); err != nil {
				return err
			}
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("delete the topics: %w", ctx.Err())
		case <-time.After(pollInterval):
		}
	}
}
