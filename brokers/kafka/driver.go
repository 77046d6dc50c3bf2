// Package kafka is the driver for Apache Kafka: franz-go for the messages and
// the group, kadm for the numbers.
package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mqlab/mqlab/brokers"
)

// Driver implements brokers.Driver; the zero value is ready.
type Driver struct{}

// Name is the product's name.
func (Driver) Name() string { return "kafka" }

// Scheme is that of Kafka's URLs here; Kafka itself knows only host:port.
func (Driver) Scheme() string { return "kafka" }

// maxName leaves room for a run's suffix in the 249 characters of a topic's
// name (org.apache.kafka.common.internals.Topic).
const maxName = 200

var topicName = regexp.MustCompile(`^[a-zA-Z0-9._-]+$`)

// Check says what is missing in a destination. A position says nothing of attempts,
// and cannot pass by a message that is to come again: it goes to a topic of its own.
func (Driver) Check(d brokers.Destination) error {
	if d.DLQ != nil && d.Retry == nil && d.Attempts() > 1 {
		return errors.New("Kafka counts no attempts: name a retry topic") //nolint:staticcheck // a name
	}
	for _, p := range d.Parts() {
		if err := checkTopic(p); err != nil {
			return err
		}
	}
	return nil
}

func checkTopic(d brokers.Destination) error {
	switch {
	case d.Topic == "":
		return errors.New("destination.topic is missing")
	case len(d.Topic) > maxName:
		return fmt.Errorf("destination.topic is longer than the %d characters that leave room for a run's suffix", maxName)
	case !topicName.MatchString(d.Topic) || strings.Trim(d.Topic, ".") == "":
		return errors.New("destination.topic has other characters than letters, digits, dots, underscores and hyphens")
	}
	return nil
}

// askAgain is the pause between two looks at something that the broker makes
// known a moment after it has answered.
const askAgain = 2 * time.Millisecond

// brokersChoice is the replication factor that the broker is set to.
const brokersChoice = -1

// Prepare creates the topics and waits until the broker can be asked for them.
func (Driver) Prepare(ctx context.Context, at brokers.Address, d brokers.Destination) error {
	return administer(ctx, at, "mqlab setup", func(s *session) error {
		for _, p := range d.Parts() {
			if err := s.createTopic(ctx, p); err != nil {
				return err
			}
		}
		return nil
	})
}

// createTopic makes a topic. One that is there can have any number of partitions, if
// none is asked for.
func (s *session) createTopic(ctx context.Context, d brokers.Destination) error {
	want, configs := d.Int("partitions"), map[string]*string{}
	if ms := d.Retention(); ms > 0 {
		text := strconv.FormatInt(ms, 10)
		configs["retention.ms"] = &text
	}
	res, err := s.admin.CreateTopic(ctx, int32(max(1, want)), brokersChoice, configs, d.OnWire(d.Topic))
	if err = cmp.Or(err, res.Err); err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
		return fmt.Errorf("create topic %s: %w", d.Topic, s.reason(ctx, err))
	}
	have, err := s.awaitTopic(ctx, d)
	if err == nil && want > 0 && have != want {
		err = fmt.Errorf("create topic %s: %w: it exists with %d partition(s), not %d", d.Topic, brokers.ErrRefused, have, want)
	}
	return err
}

// awaitTopic is topic for a new one: the broker learns of it a moment after the
// controller has made it.
func (s *session) awaitTopic(ctx context.Context, d brokers.Destination) (int, error) {
	for {
		n, err := s.topic(ctx, d)
		if !errors.Is(err, brokers.ErrNotFound) {
			return n, err
		}
		select {
		case <-ctx.Done():
			return 0, fmt.Errorf("wait for topic %s: %w", d.Topic, ctx.Err())
		case <-time.After(askAgain):
		}
	}
}

// Remove deletes the topics, and the groups with what they have committed.
func (Driver) Remove(ctx context.Context, at brokers.Address, d brokers.Destination) error {
	return administer(ctx, at, "mqlab cleanup", func(s *session) error {
		var errs []error
		for _, p := range d.Parts() {
			errs = append(errs, s.removeTopic(ctx, p), again(ctx, func() error { return s.removeGroup(ctx, p) }))
		}
		return errors.Join(errs...)
	})
}

func (s *session) removeTopic(ctx context.Context, d brokers.Destination) error {
	res, err := s.admin.DeleteTopic(ctx, d.OnWire(d.Topic))
	if err == nil {
		err = res.Err
	}
	if errors.Is(err, kerr.UnknownTopicOrPartition) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("delete topic %s: %w", d.Topic, s.reason(ctx, err))
	}
	for { // the broker forgets it a moment after the controller
		_, err := s.topic(ctx, d)
		if errors.Is(err, brokers.ErrNotFound) {
			return nil
		}
		if err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait for the end of topic %s: %w", d.Topic, ctx.Err())
		case <-time.After(askAgain):
		}
	}
}

// topic asks for the number of a topic's partitions, when each has a leader. It
// asks the broker: the admin client's answers may be some milliseconds old.
func (s *session) topic(ctx context.Context, d brokers.Destination) (partitions int, err error) {
	req := kmsg.NewPtrMetadataRequest()
	name := d.OnWire(d.Topic)
	req.Topics = append(req.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	err = again(ctx, func() error {
		res, err := req.RequestWith(ctx, s.client)
		if err == nil && len(res.Topics) != 1 {
			err = kerr.UnknownTopicOrPartition
		}
		if err == nil {
			err = kerr.ErrorForCode(res.Topics[0].ErrorCode)
		}
		if err == nil {
			partitions = len(res.Topics[0].Partitions)
			if slices.ContainsFunc(res.Topics[0].Partitions, func(p kmsg.MetadataResponseTopicPartition) bool { return p.Leader < 0 }) {
				err = kerr.LeaderNotAvailable
			}
		}
		if err != nil {
			return fmt.Errorf("look for topic %s: %w", d.Topic, s.reason(ctx, err))
		}
		return nil
	})
	return partitions, err
}

// Probe asks the broker which requests it serves: Kafka does not say its
// version, but each release added some.
func (Driver) Probe(ctx context.Context, at brokers.Address) (version string, err error) {
	err = administer(ctx, at, "mqlab probe", func(s *session) error {
		bs, err := s.admin.ApiVersions(ctx)
		if err != nil {
			return fmt.Errorf("ask for the broker's version: %w", s.reason(ctx, err))
		}
		for _, b := range bs {
			if b.Err != nil {
				return fmt.Errorf("ask for the broker's version: %w", s.reason(ctx, b.Err))
			}
			version = strings.TrimPrefix(b.VersionGuess(), "v")
		}
		return nil
	})
	return version, err
}
