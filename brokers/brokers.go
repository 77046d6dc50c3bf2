// Package brokers defines the contract between mqlab and a message broker, so that the
// roles, the runner and the inspector need no product-specific code.
//
// Each driver is a subpackage and is registered in cmd/mqlab/internal/products. Package brokertest
// checks every driver against the contract.
package brokers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"strconv"
	"time"

	"github.com/mqlab/mqlab/internal/message"
)

// Errors that a driver wraps so that a role can choose its exit code.
var (
	// ErrConnectionLost means that the connection to the broker was lost.
	ErrConnectionLost = errors.New("broker connection lost")
	// ErrRefused means that the broker rejected the request.
	ErrRefused = errors.New("the broker refused")
	// ErrNotFound means that a destination does not exist. Drivers wrap ErrRefused too.
	ErrNotFound = errors.New("no such destination")
	// ErrAckRefused means that an ack definitely had no effect: the ack came too late, or the
	// consumer no longer owns the delivery. An unanswered ack never yields this error.
	ErrAckRefused = errors.New("acknowledgement refused")
	// ErrAckUnanswered means that Ack or Nack got no response, so the message may or may not
	// be redelivered. Drivers also wrap ErrConnectionLost if the connection closed, or the
	// context's error if the caller stopped waiting.
	ErrAckUnanswered = errors.New("acknowledgement unanswered")
	// ErrUnroutable means that the broker could not route a published message.
	ErrUnroutable = errors.New("message was returned as unroutable")
	// ErrClosed means that this process closed or cancelled the consumer.
	ErrClosed = errors.New("closed")
)

// AckError wraps an error of Ack or Nack in ErrAckRefused if the broker refused, and in
// ErrAckUnanswered otherwise. AckError(nil) is nil.
func AckError(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, ErrRefused):
		return fmt.Errorf("%w: %w", ErrAckRefused, err)
	}
	return fmt.Errorf("%w: %w", ErrAckUnanswered, err)
}

// Capability is a broker feature that some providers, such as the simulated broker, lack.
type Capability string

// The capabilities that a scenario can ask for in `requires:`.
const (
	Durable Capability = "durable" // confirmed messages survive a kill of the broker process
	Quorum  Capability = "quorum"  // replicated queue types
	Network Capability = "network" // the broker can be disconnected from its network
	Setup   Capability = "setup"   // the broker's own settings can be changed
)

// Capabilities lists every capability word, for checking a scenario.
func Capabilities() []Capability { return []Capability{Durable, Quorum, Network, Setup} }

// Driver adapts a broker product. Its methods are safe for concurrent use, but each
// client they open belongs to a single goroutine.
type Driver interface {
	// Name returns the product name: rabbitmq, kafka, rocketmq or pulsar.
	Name() string
	// Scheme returns the product's URL scheme, such as amqp.
	Scheme() string
	// Keys returns the product-specific scenario keys, including destination.queue or
	// destination.topic, and consumer.prefetch.
	Keys() []Key
	// Redelivered lists the redelivery marks that the product can report. An assertion about
	// any other mark can never fail.
	Redelivered() []Redelivered
	// Figures lists the keys of State.Figures.
	Figures() []string
	// SentWord returns the status word for a confirmed send.
	SentWord() string
	// LeftWord returns the product's term for State.Left, as used in the names of assertions.
	LeftWord() string
	// Check reports missing or contradictory settings in a destination.
	Check(Destination) error
	// Instance returns the stable identity by which the broker recognizes a consumer after a
	// crash, or "" if every start has a new identity. Contradictory settings are an error.
	Instance(ConsumerOptions) (string, error)
	// Prepare creates all Parts of the destination and, where possible, their groups or
	// subscriptions. Parts that already exist with the same settings are not an error.
	Prepare(ctx context.Context, at Address, d Destination) error
	// Remove deletes all Parts of the destination and their dependent resources. Missing
	// parts are not an error.
	Remove(ctx context.Context, at Address, d Destination) error
	// OpenProducer connects; a missing destination is ErrNotFound.
	OpenProducer(ctx context.Context, at Address, d Destination, o ProducerOptions) (Producer, error)
	// OpenConsumer connects and subscribes. The consumer also reads d.Waiting(), unless the
	// broker moves retries back automatically. A missing destination is ErrNotFound.
	OpenConsumer(ctx context.Context, at Address, d Destination, o ConsumerOptions) (Consumer, error)
	// OpenInspector connects to the APIs that report the broker's State.
	OpenInspector(ctx context.Context, at Address) (Inspector, error)
	// Probe connects, asks for the broker's version and disconnects.
	Probe(ctx context.Context, at Address) (version string, err error)
}

// Mover is a driver that can set the read position of a group or subscription.
type Mover interface {
	// Move seeks to the first message stored at or after since, or past the last message if
	// since is zero. No consumer may be connected.
	Move(ctx context.Context, at Address, d Destination, since time.Time) error
}

// Setter is a driver that can reconfigure a running broker.
type Setter interface {
	// Set applies NAME=VALUE settings. Some take effect only after a restart.
	Set(ctx context.Context, at Address, settings []string) error
}

// Toolbox is a driver that can query the broker's diagnostic tools.
type Toolbox interface {
	// Ask looks up the messages with the given business keys in all Parts of the destination,
	// and lists the destination's consumers.
	Ask(ctx context.Context, at Address, d Destination, keys []string) ([]Finding, error)
}

// Finding is a result from a broker's diagnostic tool.
type Finding struct {
	Word    string   // Found, Traced, Member or Subscribes
	Message *Message // the message concerned, if the tool shows it
	Fields  []Field
}

// Values of Finding.Word.
const (
	Found      = "found"      // a message and its location
	Traced     = "traced"     // a step in a message's trace
	Member     = "member"     // a connected consumer
	Subscribes = "subscribes" // the group's subscription as the broker recorded it
)

// Transactor is a driver that supports half messages. The broker hides a half message
// until the producer commits, and asks the destination's producers about undecided
// messages.
type Transactor interface {
	// OpenTransactional connects; a missing destination is ErrNotFound.
	OpenTransactional(ctx context.Context, at Address, d Destination, o ProducerOptions) (Transactional, error)
}

// Transactional publishes messages that stay invisible until they are committed.
type Transactional interface {
	// Begin returns when the broker has stored the message.
	Begin(ctx context.Context, m Message) (Half, error)
	// Asked waits for the broker's next transaction check, which may concern a message of an
	// earlier producer. The broker repeats unanswered checks. The broker also checks a copy
	// created while the decision was in flight; committing that copy duplicates the message.
	// After Close, Asked returns ErrClosed.
	Asked(ctx context.Context) (Half, error)
	// Close is idempotent.
	Close(ctx context.Context) error
}

// Half is a message that waits for a decision.
type Half interface {
	Message() Message
	// End commits or rolls back the message and waits for the broker to accept the decision.
	End(ctx context.Context, commit bool) (Receipt, error)
}

// Destination is the queue or topic that receives a scenario's messages. Driver.Keys
// lists the keys that a product supports.
type Destination struct {
	// Queue is the RabbitMQ queue, published to through the default exchange.
	Queue string `json:"queue,omitempty" jsonschema:"the queue's name"`
	// Topic is the Kafka, RocketMQ or Pulsar topic.
	Topic string `json:"topic,omitempty" jsonschema:"the topic's name"`
	// Retry holds failed messages until their next attempt. If Retry is nil, the broker
	// requeues the messages and counts the attempts.
	Retry *Place `json:"retry,omitempty" jsonschema:"where failed messages wait for a retry; by default the broker requeues them and counts the attempts"`
	// DLQ receives messages that have failed max-attempts times.
	DLQ *Place `json:"dlq,omitempty" jsonschema:"where a message goes after failing max-attempts times"`
	// Settings are the product's own keys.
	Settings `json:"-"`

	// Group is the plain name of the consumer group (Kafka, RocketMQ) or subscription
	// (Pulsar). See Readers for the default.
	Group string `json:"-"`
	// Of is the plain name of the group or subscription whose dead letters this destination holds.
	Of string `json:"-"`
	// Suffix is appended to every name on the wire to isolate runs from each other.
	Suffix string `json:"-"`
}

// Name returns the plain name (without Suffix) used in logs and reports.
func (d Destination) Name() string { return cmp.Or(d.Queue, d.Topic) }

// Readers returns the plain name of the topic's group or subscription.
func (d Destination) Readers() string { return cmp.Or(d.Group, d.Topic+"-group") }

// Kind returns "topic" or "queue", for a role's last log line.
func (d Destination) Kind() string {
	if d.Topic != "" {
		return "topic"
	}
	return "queue"
}

// OnWire returns name with the run's suffix, as the broker sees it.
func (d Destination) OnWire(name string) string {
	if d.Suffix == "" {
		return name
	}
	return name + "-mqlab-" + d.Suffix
}

// ProducerOptions are the settings of a producer.
type ProducerOptions struct {
	ClientName string // shown by the broker's own tools
	Again      bool   // the producer is reconnecting after a lost connection
	Manual     bool   // Message.Partition selects the partition; see Partitioner
	Settings          // the product's own keys
}

// ConsumerOptions are the settings of a consumer.
type ConsumerOptions struct {
	ClientName string // shown by the broker's own tools
	Consumer   string // the consumer's name on the broker
	Prefetch   int    // limit of unacknowledged deliveries; 0 means 1
	Pod        string // where the consumer runs; stable across crashes
	Attempts   int    // attempts before a message is dead-lettered; 0 means no limit
	Alone      bool   // no other consumer of the destination runs at the same time
	Settings          // the product's own keys
}

// Message is a published message. Body is sent unchanged.
type Message struct {
	ID            string // messageId of the envelope
	Key           string // the business key (aggregateId)
	Type          string // eventType
	CorrelationID string
	TraceID       string
	// Headers are the message's headers (RabbitMQ, Kafka) or properties (RocketMQ, Pulsar).
	// In a delivery they include entries added by the broker and the driver.
	Headers map[string]string
	Body    []byte
	// Sequence is the producer's sequence number, starting at 1; 0 means none. A
	// deduplicating broker stores a message only if Sequence exceeds all earlier numbers.
	Sequence int64
	// Partition has an effect only with ProducerOptions.Manual.
	Partition int
	// Route replaces the direct way to the destination. A driver ignores the parts that its product lacks.
	Route message.Route
	// Sample gives the message its key, its headers and its properties, and the driver adds none. It may be nil.
	Sample *message.Sample
}

// headerAttempt carries the number of the next attempt in a republished message.
const headerAttempt = "attempt"

// Attempt returns the number in the attempt header, or 1 without that header.
func (m Message) Attempt() int {
	n, _ := strconv.Atoi(m.Headers[headerAttempt]) // an invalid number counts as absent
	return max(1, n)
}

// ForAttempt returns a copy of m marked as attempt n. The first attempt has no header.
func (m Message) ForAttempt(n int) Message {
	m.Headers = maps.Clone(m.Headers)
	delete(m.Headers, headerAttempt)
	if n > 1 {
		if m.Headers == nil {
			m.Headers = map[string]string{}
		}
		m.Headers[headerAttempt] = strconv.Itoa(n)
	}
	return m
}

// Receipt is the broker's response to a send.
type Receipt struct {
	Fields []Field       // where the broker stored the message
	Took   time.Duration // from the publish to the broker's confirm
	// Unconfirmed means that the producer did not wait for a response.
	Unconfirmed bool
}

// Field is broker metadata about a message. Key is the log key, such as routingKey,
// partitionOrQueue, offset or brokerMessageId. Names in Value omit the run's suffix.
type Field struct{ Key, Value string }

// Producer publishes messages sequentially.
type Producer interface {
	// Send waits for the broker to confirm that the message is stored. The receipt is also
	// filled in when the error is ErrUnroutable.
	Send(ctx context.Context, m Message) (Receipt, error)
	// Close is idempotent.
	Close(ctx context.Context) error
}

// Redelivered is the broker's indication of whether a message was delivered before.
type Redelivered string

// Redelivery marks. RabbitMQ flags every redelivery. The other brokers track only
// retries, so a redelivery after a crash is Unknown.
const (
	Yes     Redelivered = "true"
	No      Redelivered = "false"
	Unknown Redelivered = "unknown"
)

// Marks are the broker's metadata about a delivery.
type Marks struct {
	Redelivered Redelivered
	Attempt     int // 1 + the retries counted by the broker or by a republishing consumer
	Consumer    string
	Fields      []Field // where the broker stored the message
}

// Delivery is a received message. The receiving goroutine owns the delivery until Ack or Nack.
type Delivery interface {
	Message() Message
	Marks() Marks
	// Ack waits for the broker to accept the acknowledgement, or fails with ErrAckRefused or
	// ErrAckUnanswered. An accepted ack may not be on disk yet: a killed broker can forget
	// the acks of the last 0.1 s (Pulsar, RabbitMQ classic queues) or 10 s (RocketMQ). Kafka
	// and quorum queues keep every ack they have answered.
	Ack(ctx context.Context) error
	// Nack rejects the message. With requeue the broker redelivers the message; otherwise the
	// message is dropped or dead-lettered.
	Nack(ctx context.Context, requeue bool) error
}

// Consumer is a blocking interface to a push or poll client.
type Consumer interface {
	// Receive waits for the next delivery. The error is ErrClosed after Cancel or Close,
	// ErrConnectionLost after a broken connection, and ErrAckRefused once a refused ack has
	// put the consumer out of its group.
	Receive(ctx context.Context) (Delivery, error)
	// Cancel stops new deliveries. Deliveries already received can still be acked or nacked.
	Cancel(ctx context.Context) error
	// Close is idempotent and unblocks Receive. Unacknowledged messages return to the broker.
	Close(ctx context.Context) error
}

// State is a snapshot of the broker's metrics for a destination.
type State struct {
	// Figures holds the metrics listed by Driver.Figures. A nil value means that the broker
	// has no value yet ("none").
	Figures map[string]*int64 `json:"figures"`
	// Left counts the messages still to be consumed; 0 means drained.
	Left int64 `json:"left"`
	// Idle reports that the broker sees no consumer and no unacknowledged delivery, so a new
	// consumer cannot race with the shutdown of its predecessor.
	Idle bool `json:"idle"`
	// Took is the broker's response time, which bounds the age of the metrics.
	Took time.Duration `json:"took"`
}

// Figure returns a metric that FiguresOf lists. ok is false if the state lacks the metric.
func (s State) Figure(name string) (value *int64, ok bool) {
	if name == FigureLeft {
		return &s.Left, true
	}
	value, ok = s.Figures[name]
	return value, ok
}

// Inspector reads a broker's metrics.
type Inspector interface {
	// State reflects every confirm, ack and close that the broker answered before the call. A
	// missing destination is ErrNotFound.
	State(ctx context.Context, d Destination) (State, error)
	// Close is idempotent.
	Close() error
}

// Surveyor is an inspector that can list all queues of a broker.
type Surveyor interface {
	// Survey returns all queues by name. Consumers are counted for d only.
	Survey(ctx context.Context, d Destination) (map[string]Queue, error)
}

// Queue is the state of a queue in a survey.
type Queue struct {
	Messages, Consumers int64
	Forwards            bool          // expired messages go to another queue
	TTL                 time.Duration // when messages expire; 0: never
	Stream              bool          // an ack does not remove a message
	// DefaultLimit is set if the broker's version decides how often a message may return before it is dropped.
	DefaultLimit bool
	Attempts     int  // the deliveries that the queue's limit allows, or else the default limit; 0: any number
	NoTimeout    bool // the broker never takes a message away from a slow consumer
}

// DefaultDeliveryLimit is how often a message may return to a quorum queue since RabbitMQ 4.0.
const DefaultDeliveryLimit = 20
