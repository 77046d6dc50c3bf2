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

// Occupant implements brokers.Vacancy.
func (Driver) Occupant(ctx context.Context, at brokers.Address) (occupant string, err error) {
	err = administer(ctx, at, "mqlab inspector", func(s *session) error {
		topics, err := s.allTopics(ctx)
		if len(topics) > 0 {
			occupant = "the topic " + text(topics[0].Topic)
		}
		return err
	})
	return occupant, err
}

// allTopics leaves out the broker's own topics.
func (s *session) allTopics(ctx context.Context) ([]kmsg.MetadataResponseTopic, error) {
	answer, err := kmsg.NewPtrMetadataRequest().RequestWith(ctx, s.client) // the client's own list is cached
	if err != nil {
		return nil, fmt.Errorf("list the topics: %w", s.reason(ctx, err))
	}
	return slices.DeleteFunc(answer.Topics, func(t kmsg.MetadataResponseTopic) bool { return t.IsInternal }), nil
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
		topics, err := s.allTopics(ctx)
		if len(topics) == 0 {
			return err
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
