// Package kafka is the driver for Apache Kafka. The driver uses franz-go for messages and
// groups, and kadm for metrics.
package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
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

// Name returns the product name.
func (Driver) Name() string { return "kafka" }

// Scheme returns mqlab's URL scheme for Kafka, which itself uses plain host:port.
func (Driver) Scheme() string { return "kafka" }

// maxName leaves room for a run's suffix in the 249 characters of a topic's
// name (org.apache.kafka.common.internals.Topic).
const maxName = 200

var topicName = regexp.MustCompile(`^[a-zA-Z0-9._-]+$`)

// Check validates a destination. Retries need their own topic, because an offset can
// neither count attempts nor skip a message that must be redelivered.
func (Driver) Check(d brokers.Destination) error {
	retries := d.DLQ != nil && d.Attempts() > 1
	if retries && d.Retry == nil {
		return errors.New("Kafka does not count attempts: add a retry topic") //nolint:staticcheck // proper noun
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
		return fmt.Errorf("destination.topic must be at most %d characters, to leave room for a run's suffix", maxName)
	case !topicName.MatchString(d.Topic) || strings.Trim(d.Topic, ".") == "":
		return errors.New("destination.topic may contain only letters, digits, dots, underscores and hyphens")
	}
	return nil
}

// pollInterval is the delay between checks for a change that the broker applies after responding.
const pollInterval = 2 * time.Millisecond

// defaultReplication selects the broker's configured replication factor.
const defaultReplication = -1

// Prepare creates the topics and waits until the broker serves them.
func (Driver) Prepare(ctx context.Context, at brokers.Address, d brokers.Destination) error {
	return administer(ctx, at, "mqlab setup", func(s *session) error {
		for _, p := range d.Parts() {
			if err := s.createTopic(ctx, p, 1); err != nil {
				return err
			}
		}
		return nil
	})
}

// createTopic creates a topic. Unless d specifies a number of partitions, a new topic gets the
// usual number, and an existing topic may have any number.
func (s *session) createTopic(ctx context.Context, d brokers.Destination, usual int) error {
	want, configs := d.Int("partitions"), map[string]*string{}
	if ms := d.Retention(); ms > 0 {
		text := strconv.FormatInt(ms, 10)
		configs["retention.ms"] = &text
	}
	partitions := int32(max(1, cmp.Or(want, usual)))
	res, err := s.admin.CreateTopic(ctx, partitions, defaultReplication, configs, d.OnWire(d.Topic))
	if err = cmp.Or(err, res.Err); err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
		return fmt.Errorf("create topic %s: %w", d.Topic, s.reason(ctx, err))
	}
	have, err := s.awaitTopic(ctx, d)
	mismatch := want > 0 && have != want
	if err == nil && mismatch {
		err = fmt.Errorf("create topic %s: %w: already exists with %d partition(s), not %d", d.Topic, brokers.ErrRefused, have, want)
	}
	return err
}

// awaitTopic waits for a new topic, which the broker learns of shortly after the controller.
func (s *session) awaitTopic(ctx context.Context, d brokers.Destination) (int, error) {
	for {
		n, err := s.topic(ctx, d)
		if !errors.Is(err, brokers.ErrNotFound) {
			return n, err
		}
		select {
		case <-ctx.Done():
			return 0, fmt.Errorf("wait for topic %s: %w", d.Topic, ctx.Err())
		case <-time.After(pollInterval):
		}
	}
}

// Remove deletes the topics, the groups and their offsets.
func (Driver) Remove(ctx context.Context, at brokers.Address, d brokers.Destination) error {
	return administer(ctx, at, "mqlab cleanup", func(s *session) error {
		var errs []error
		for _, p := range d.Parts() {
			errs = append(errs, s.removeTopic(ctx, p), retry(ctx, func() error { return s.removeGroup(ctx, p) }))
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
	for { // the broker learns of the deletion shortly after the controller
		_, err := s.topic(ctx, d)
		if errors.Is(err, brokers.ErrNotFound) {
			return nil
		}
		if err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait for the deletion of topic %s: %w", d.Topic, ctx.Err())
		case <-time.After(pollInterval):
		}
	}
}

// topic returns the number of partitions once each has a leader. The request bypasses the
// admin client, whose cache may be a few milliseconds old.
func (s *session) topic(ctx context.Context, d brokers.Destination) (partitions int, err error) {
	req := kmsg.NewPtrMetadataRequest()
	name := d.OnWire(d.Topic)
	req.Topics = append(req.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	err = retry(ctx, func() error {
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

// Probe infers the version from the supported API requests, because Kafka does not report
// its version.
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

// Servers implements brokers.Locator.
func (Driver) Servers(ctx context.Context, at brokers.Address) (servers []string, err error) {
	servers = []string{seed(at)}
	err = administer(ctx, at, "mqlab probe", func(s *session) error {
		cluster, err := s.admin.ListBrokers(ctx)
		for _, b := range cluster {
			servers = append(servers, net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port))))
		}
		return err
	})
	return servers, err
}
