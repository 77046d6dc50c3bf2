// Package rocketmq is the driver for Apache RocketMQ. Ordinary sends use the official Go
// client. Consuming, half messages, one-way sends and administration use the remoting
// protocol directly.
package rocketmq

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"sync"

	"github.com/apache/rocketmq-client-go/v2/rlog"

	"github.com/mqlab/mqlab/brokers"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// Driver implements brokers.Driver; the zero value is ready.
//
// The first producer sets the client library's log level to fatal, and the first TLS
// producer enables TLS in the library. Both settings are process-wide, so a process that
// has sent with TLS can no longer send without TLS.
type Driver struct{}

// quiet silences the client, once and before any of its goroutines can log.
var quiet = sync.OnceFunc(func() { rlog.SetLogLevel("fatal") })

const (
	// queues is the number of queues per topic. A single queue gives a total order.
	queues = 1
	// readWrite is the permission of a topic that is written and read.
	readWrite = 6
	// maxRetries is RocketMQ's default number of retries before a message is dead-lettered.
	maxRetries = 16
	// maxName is RocketMQ's limit for topic and group names, in bytes, minus the longest
	// broker prefix and a run's suffix.
	maxName = 127 - len(retryPrefix) - len("-mqlab-0123456789abcdef")
)

const (
	retryPrefix = "%RETRY%"
	deadPrefix  = "%DLQ%"
)

// names are a destination's names on the wire.
type names struct{ topic, group, retry, dead, trace, tag string }

// read returns the topics that a group member reads.
func (n names) read() []string { return []string{n.topic, n.retry} }

// tagFor returns the tag filter for a topic; * matches any tag.
func (n names) tagFor(topic string) string {
	if topic != n.topic {
		return "*"
	}
	return cmp.Or(n.tag, "*")
}

func onWire(d brokers.Destination) names {
	group := d.OnWire(d.Readers())
	n := names{topic: d.OnWire(d.Topic), group: group, retry: retryPrefix + group, dead: deadPrefix + group}
	if d.Is("trace") {
		n.trace = d.OnWire(d.Topic + "-trace")
	}
	if d.Buried() {
		n.topic = deadPrefix + d.OnWire(d.Of) // the broker chooses this name
	}
	return n
}

// Name returns the product name.
func (Driver) Name() string { return "rocketmq" }

// Scheme returns the URL scheme. The URL's host and port identify a name server.
func (Driver) Scheme() string { return "rocketmq" }

// name matches valid topic and group names. RocketMQ also allows %, but uses that
// character for its own prefixes.
var name = regexp.MustCompile(`^[|a-zA-Z0-9_-]+$`)

// Check validates a destination.
func (Driver) Check(d brokers.Destination) error {
	if d.Buries() && d.DLQ.Topic != "" {
		return fmt.Errorf("the broker sends dead letters to %s%s: remove dlq.topic", deadPrefix, d.Readers())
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
	case !name.MatchString(d.Topic):
		return errors.New("destination.topic may contain only letters, digits, _, - and |")
	case len(d.Topic) > maxName:
		return fmt.Errorf("destination.topic must be at most %d bytes, to leave room for a run's suffix", maxName)
	case !name.MatchString(d.Readers()):
		return errors.New("consumer.group may contain only letters, digits, _, - and |")
	case len(d.Readers()) > maxName:
		return fmt.Errorf("consumer.group (by default the topic's name plus -group) is longer than %d bytes", maxName)
	}
	return nil
}

// Prepare creates the topics, groups and retry topics, and waits until the name server
// lists the topics. A consumer that starts before its retry topic exists would need half
// a minute to discover the topic.
func (Driver) Prepare(ctx context.Context, at brokers.Address, d brokers.Destination) error {
	s, err := open(ctx, at, "")
	if err != nil {
		return err
	}
	defer s.close()
	for _, p := range d.Parts() {
		if err := s.prepare(ctx, p); err != nil {
			return err
		}
	}
	return nil
}

func (s *session) prepare(ctx context.Context, d brokers.Destination) error {
	if err := s.createTopic(ctx, onWire(d).topic); err != nil {
		return fmt.Errorf("create topic %s: %w", d.Topic, err)
	}
	return s.prepareGroup(ctx, d)
}

func (s *session) prepareGroup(ctx context.Context, d brokers.Destination) error {
	n := onWire(d)
	group, err := json.Marshal(map[string]any{
		"groupName": n.group, "consumeEnable": true, "consumeFromMinEnable": true, "consumeBroadcastEnable": true,
		"retryQueueNums": queues, "retryMaxTimes": maxRetries, "brokerId": 0, "whichBrokerWhenConsumeSlowly": 1,
		"notifyConsumerIdsChangedEnable": true,
	})
	if err != nil {
		return fmt.Errorf("create group %s: %w", d.Readers(), err)
	}
	if _, err := s.broker.ask(ctx, wire.CreateGroup, nil, group); err != nil {
		return fmt.Errorf("create group %s: %w", d.Readers(), err)
	}
	if err := s.createTopic(ctx, n.retry); err != nil {
		return fmt.Errorf("create the retry topic of group %s: %w", d.Readers(), err)
	}
	if n.trace != "" {
		if err := s.createTopic(ctx, n.trace); err != nil {
			return fmt.Errorf("create the trace topic of %s: %w", d.Topic, err)
		}
	}
	return nil
}

// ensureTopic returns the route of a topic. A missing topic is created with a number of queues.
func (s *session) ensureTopic(ctx context.Context, topic string, queues int) (route, error) {
	r, err := s.route(ctx, topic)
	if !errors.Is(err, brokers.ErrNotFound) {
		return r, err
	}
	count := strconv.Itoa(max(1, queues))
	if _, err := s.broker.ask(ctx, wire.CreateTopic, fields{
		"topic": topic, "defaultTopic": "TBW102", "readQueueNums": count, "writeQueueNums": count,
		"perm": strconv.Itoa(readWrite), "topicFilterType": "SINGLE_TAG", "topicSysFlag": "0", "order": "false",
	}, nil); err != nil {
		return r, err
	}
	return s.awaitRoute(ctx, topic)
}

// createTopic creates a topic or verifies the settings of an existing topic.
func (s *session) createTopic(ctx context.Context, topic string) error {
	r, err := s.ensureTopic(ctx, topic, queues)
	if err != nil {
		return err
	}
	for _, q := range r.Queues {
		mismatch := q.Read != queues || q.Write != queues || q.Perm != readWrite
		if mismatch {
			return fmt.Errorf("%w: the topic exists with %d read queues, %d write queues and permission %d; want a single read-write queue",
				brokers.ErrRefused, q.Read, q.Write, q.Perm)
		}
	}
	return nil
}

// awaitRoute waits until the name server lists a new topic.
func (s *session) awaitRoute(ctx context.Context, topic string) (route, error) {
	for {
		r, err := s.route(ctx, topic)
		if !errors.Is(err, brokers.ErrNotFound) {
			return r, err
		}
		if err := pause(ctx); err != nil {
			return r, fmt.Errorf("the name server does not list the topic: %w", err)
		}
	}
}

// Remove deletes the topics, the groups with their offsets, and the groups' retry and
// dead-letter topics. Deleting a missing resource succeeds.
func (Driver) Remove(ctx context.Context, at brokers.Address, d brokers.Destination) error {
	s, err := open(ctx, at, "")
	if err != nil {
		return err
	}
	defer s.close()
	for _, p := range d.Parts() {
		if err := s.remove(ctx, p); err != nil {
			return err
		}
	}
	return nil
}

func (s *session) remove(ctx context.Context, d brokers.Destination) error {
	n := onWire(d)
	if _, err := s.broker.ask(ctx, wire.DeleteGroup, fields{"groupName": n.group, "cleanOffset": "true"}, nil); err != nil {
		return fmt.Errorf("delete group %s: %w", d.Readers(), err)
	}
	for _, topic := range []string{n.topic, n.retry, n.dead, n.trace} {
		if topic == "" {
			continue
		}
		// Delete from the broker first, or the broker would register the topic again.
		if _, err := s.broker.ask(ctx, wire.DeleteInBroker, fields{"topic": topic}, nil); err != nil {
			return fmt.Errorf("delete %s: %w", topic, err)
		}
		if _, err := s.names.ask(ctx, wire.DeleteInNames, fields{"topic": topic, "clusterName": s.cluster}, nil); err != nil {
			return fmt.Errorf("delete %s from the name server: %w", topic, err)
		}
	}
	return nil
}

// Probe reads the version from the header of a heartbeat response. RuntimeInfo also has
// the version but scans every timer slot: on a slow machine those requests pile up, and a
// starting broker never becomes ready.
func (Driver) Probe(ctx context.Context, at brokers.Address) (string, error) {
	s, err := open(ctx, at, "")
	if err != nil {
		return "", err
	}
	defer s.close()
	a, err := s.broker.ask(ctx, wire.Heartbeat, nil, []byte(`{"clientID":"mqlab probe"}`))
	if err != nil {
		return "", err
	}
	return version(a.Version), nil
}

// version decodes an ordinal of org.apache.rocketmq.common.MQVersion. Since 4.0.0 each
// version has two ordinals (snapshot, then release), and each minor version has ten patch
// versions.
func version(n int) string {
	n = (n - 212) / 2
	return fmt.Sprintf("%d.%d.%d", 4+n/100, n/10%10, n%10)
}

// Servers implements brokers.Locator.
func (Driver) Servers(ctx context.Context, at brokers.Address) ([]string, error) {
	s, err := open(ctx, at, "")
	if err != nil {
		return nil, err
	}
	defer s.close()
	return []string{s.names.nc.RemoteAddr().String(), s.addr}, nil
}
