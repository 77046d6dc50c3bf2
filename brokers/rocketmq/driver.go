// Package rocketmq is the driver for Apache RocketMQ: the official Go client for
// the messages, a few requests of the remoting protocol for what the client
// cannot say.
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
// Its first producer sets the client's log level to fatal, and its first one with TLS
// sets the client to that. Both are settings for the whole process: the client has no
// others, so that a process that has sent with TLS cannot send without.
type Driver struct{}

// quiet silences the client, once and before any of its goroutines can log.
var quiet = sync.OnceFunc(func() { rlog.SetLogLevel("fatal") })

const (
	// queues is how many queues a topic gets: one, so that there is one order.
	queues = 1
	// readWrite is the permission of a topic that is written and read.
	readWrite = 6
	// maxRetries is how often RocketMQ gives a message back to a group before it
	// goes to the dead-letter topic; the product's own default.
	maxRetries = 16
	// maxName is what RocketMQ allows a topic or group, in bytes, without the
	// longest prefix that it puts before it and a run's suffix.
	maxName = 127 - len(retryPrefix) - len("-mqlab-0123456789abcdef")
)

const (
	retryPrefix = "%RETRY%"
	deadPrefix  = "%DLQ%"
)

// names are a destination's names on the wire.
type names struct{ topic, group, retry, dead, trace, tag string }

// read are the topics that a member of the group reads.
func (n names) read() []string { return []string{n.topic, n.retry} }

// wants is the tag that a member reads there; * is any.
func (n names) wants(topic string) string {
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
		n.topic = deadPrefix + d.OnWire(d.Of) // the broker's own name for it
	}
	return n
}

// Name is the product's name.
func (Driver) Name() string { return "rocketmq" }

// Scheme is that of the addresses; host and port are a name server's.
func (Driver) Scheme() string { return "rocketmq" }

// name is what RocketMQ allows in the name of a topic or group. It also allows
// %, which it uses for its own prefixes, and |.
var name = regexp.MustCompile(`^[|a-zA-Z0-9_-]+$`)

// Check says what is missing or wrong in a destination.
func (Driver) Check(d brokers.Destination) error {
	if d.Buries() && d.DLQ.Topic != "" {
		return fmt.Errorf("the broker sends dead letters to %s%s: leave their topic out", deadPrefix, d.Readers())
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
		return errors.New("destination.topic has a character that RocketMQ does not allow; it allows letters, digits, _, - and |")
	case len(d.Topic) > maxName:
		return fmt.Errorf("destination.topic is longer than the %d bytes that leave room for a run's suffix", maxName)
	case !name.MatchString(d.Readers()):
		return errors.New("consumer.group has a character that RocketMQ does not allow; it allows letters, digits, _, - and |")
	case len(d.Readers()) > maxName:
		return fmt.Errorf("consumer.group (by default the topic's name and -group) is longer than %d bytes", maxName)
	}
	return nil
}

// Prepare makes the topics, their groups and the groups' retry topics, and returns
// when the name server knows the topics: a consumer that starts before its retry
// topic exists learns of it half a minute later.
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
	n := onWire(d)
	if err := s.createTopic(ctx, n.topic); err != nil {
		return fmt.Errorf("make topic %s: %w", d.Topic, err)
	}
	group, err := json.Marshal(map[string]any{
		"groupName": n.group, "consumeEnable": true, "consumeFromMinEnable": true, "consumeBroadcastEnable": true,
		"retryQueueNums": queues, "retryMaxTimes": maxRetries, "brokerId": 0, "whichBrokerWhenConsumeSlowly": 1,
		"notifyConsumerIdsChangedEnable": true,
	})
	if err != nil {
		return fmt.Errorf("make group %s: %w", d.Readers(), err)
	}
	if _, err := s.broker.ask(ctx, wire.CreateGroup, nil, group); err != nil {
		return fmt.Errorf("make group %s: %w", d.Readers(), err)
	}
	if err := s.createTopic(ctx, n.retry); err != nil {
		return fmt.Errorf("make the retry topic of group %s: %w", d.Readers(), err)
	}
	if n.trace != "" {
		if err := s.createTopic(ctx, n.trace); err != nil {
			return fmt.Errorf("make the trace topic of %s: %w", d.Topic, err)
		}
	}
	return nil
}

// createTopic makes a topic, or finds that an equal one is there.
func (s *session) createTopic(ctx context.Context, topic string) error {
	r, err := s.route(ctx, topic)
	if errors.Is(err, brokers.ErrNotFound) {
		count := strconv.Itoa(queues)
		if _, err := s.broker.ask(ctx, wire.CreateTopic, fields{
			"topic": topic, "defaultTopic": "TBW102", "readQueueNums": count, "writeQueueNums": count,
			"perm": strconv.Itoa(readWrite), "topicFilterType": "SINGLE_TAG", "topicSysFlag": "0", "order": "false",
		}, nil); err != nil {
			return err
		}
		r, err = s.awaitRoute(ctx, topic)
	}
	if err != nil {
		return err
	}
	for _, q := range r.Queues {
		if q.Read != queues || q.Write != queues || q.Perm != readWrite {
			return fmt.Errorf("%w: it is there with %d read and %d write queues and permission %d, wanted is one queue to read and write",
				brokers.ErrRefused, q.Read, q.Write, q.Perm)
		}
	}
	return nil
}

// awaitRoute waits until the name server has heard of a new topic.
func (s *session) awaitRoute(ctx context.Context, topic string) (route, error) {
	for {
		r, err := s.route(ctx, topic)
		if !errors.Is(err, brokers.ErrNotFound) {
			return r, err
		}
		if err := pause(ctx); err != nil {
			return r, fmt.Errorf("the name server does not know it: %w", err)
		}
	}
}

// Remove deletes the topics, the groups with their offsets, and the groups' retry
// and dead-letter topics. The servers answer a missing one with success.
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
		// First in the broker, or it would register the topic again.
		if _, err := s.broker.ask(ctx, wire.DeleteInBroker, fields{"topic": topic}, nil); err != nil {
			return fmt.Errorf("delete %s: %w", topic, err)
		}
		if _, err := s.names.ask(ctx, wire.DeleteInNames, fields{"topic": topic, "clusterName": s.cluster}, nil); err != nil {
			return fmt.Errorf("delete %s from the name server: %w", topic, err)
		}
	}
	return nil
}

// Probe asks the broker for its version, which stands in each answer. RuntimeInfo would
// name it as well, but looks at every slot of the timer first: a young broker on a slow
// machine is not done with one such question when the next comes, and is never ready.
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

// version reads a number of org.apache.rocketmq.common.MQVersion: from 4.0.0 on each
// version has two, the first of them for its snapshots, and each minor one has ten patches.
func version(n int) string {
	n = (n - 212) / 2
	return fmt.Sprintf("%d.%d.%d", 4+n/100, n/10%10, n%10)
}
