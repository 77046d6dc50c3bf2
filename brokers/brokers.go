// Package brokers is the contract between mqlab and a message broker: what a
// driver must do so that the roles, the runner and the inspector exist once.
//
// A driver lives in a folder below this one and is named in one line of the
// registry in cmd/mqlab. Package brokertest holds every driver to this contract.
package brokers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"strconv"
	"time"
)

// Errors that a driver wraps so that a role can choose its exit code.
var (
	// ErrConnectionLost says that the connection to the broker is gone.
	ErrConnectionLost = errors.New("broker connection lost")
	// ErrRefused says that the broker answered and said no.
	ErrRefused = errors.New("the broker refused")
	// ErrNotFound says that a destination does not exist; it is also ErrRefused.
	ErrNotFound = errors.New("no such destination")
	// ErrAckRefused says that an acknowledgement certainly does not count: it
	// came too late, or for a delivery that is not this consumer's any more. It is
	// never the error of one that was not answered.
	ErrAckRefused = errors.New("acknowledgement refused")
	// ErrAckUnanswered says that nobody knows whether the broker has taken an
	// acknowledgement: the message may come again or not. Ack and Nack return it
	// when no answer came; it is ErrConnectionLost too when the connection ended,
	// and the context's error when the caller did not wait any longer.
	ErrAckUnanswered = errors.New("acknowledgement unanswered")
	// ErrUnroutable says that the broker had no place for a published message.
	ErrUnroutable = errors.New("message was returned as unroutable")
	// ErrClosed says that the consumer was closed or cancelled by this process.
	ErrClosed = errors.New("closed")
)

// AckError is what Ack and Nack return for a driver's error: it is ErrAckRefused
// too if the broker refused, else ErrAckUnanswered; nil stays nil.
func AckError(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, ErrRefused):
		return fmt.Errorf("%w: %w", ErrAckRefused, err)
	}
	return fmt.Errorf("%w: %w", ErrAckUnanswered, err)
}

// Capability is something that a broker can do and a stand-in may not.
type Capability string

// The capabilities that a scenario can ask for in `requires:`.
const (
	Durable Capability = "durable" // confirmed messages survive a kill of the broker process
	Quorum  Capability = "quorum"  // replicated queue types
	Network Capability = "network" // the broker has a network of its own, off which it can be taken
	Setup   Capability = "setup"   // the broker's own settings can be changed
)

// Capabilities lists every capability word, for checking a scenario.
func Capabilities() []Capability { return []Capability{Durable, Quorum, Network, Setup} }

// Driver is one broker product. Its methods may be called from several
// goroutines; what they open belongs to one.
type Driver interface {
	// Name is the product: rabbitmq, kafka, rocketmq or pulsar.
	Name() string
	// Scheme is the URL scheme of the product's addresses, such as amqp.
	Scheme() string
	// Keys is the table of the scenario keys that this product has beside the
	// common ones, destination.queue or destination.topic and consumer.prefetch
	// included.
	Keys() []Key
	// Redelivered lists what this product can ever say of an earlier
	// handing-over: a claim about another word can never fail.
	Redelivered() []Redelivered
	// Figures lists the numbers that the inspector's State can hold.
	Figures() []string
	// SentWord is the status word of a send that the broker has confirmed.
	SentWord() string
	// Check says what is missing or contradictory in a destination.
	Check(Destination) error
	// Instance is who a consumer is to the broker, so that one that comes back
	// after a crash takes its own place; empty for one that is somebody new each
	// time. An error names settings that contradict each other.
	Instance(ConsumerOptions) (string, error)
	// Prepare makes the destination with all its Parts and, where that is possible, the
	// groups or subscriptions that read them; what is there already and equal is fine.
	Prepare(ctx context.Context, at Address, d Destination) error
	// Remove deletes all Parts of the destination and what hangs on them; missing
	// ones are fine.
	Remove(ctx context.Context, at Address, d Destination) error
	// OpenProducer connects; a missing destination is ErrNotFound.
	OpenProducer(ctx context.Context, at Address, d Destination, o ProducerOptions) (Producer, error)
	// OpenConsumer connects and subscribes, to Waiting too unless the broker brings
	// back by itself what waits there; a missing destination is ErrNotFound.
	OpenConsumer(ctx context.Context, at Address, d Destination, o ConsumerOptions) (Consumer, error)
	// OpenInspector connects to what answers State.
	OpenInspector(ctx context.Context, at Address) (Inspector, error)
	// Probe connects, asks for the broker's version and disconnects.
	Probe(ctx context.Context, at Address) (version string, err error)
}

// Mover is a driver whose readers go on from a position that can be set.
type Mover interface {
	// Move makes the group or subscription, of which nobody may be connected, go on
	// from the first message that was stored at that time or later; with the zero
	// time behind the last one.
	Move(ctx context.Context, at Address, d Destination, since time.Time) error
}

// Setter is a driver whose broker takes settings of its own while it runs.
type Setter interface {
	// Set changes them, each NAME=VALUE. Some count from the next start only.
	Set(ctx context.Context, at Address, settings []string) error
}

// Toolbox is a driver whose broker has tools that say more than its numbers.
type Toolbox interface {
	// Ask tells what they say about the messages with these business keys, in the
	// destination and beside it, and about who reads it.
	Ask(ctx context.Context, at Address, d Destination, keys []string) ([]Finding, error)
}

// Finding is one thing that a broker's tool says.
type Finding struct {
	Word    string   // one of the words below
	Message *Message // the one that it is about, if the tool shows it
	Fields  []Field
}

// The words of findings.
const (
	Found      = "found"      // a message, and where it lies
	Traced     = "traced"     // a step of a message's way
	Member     = "member"     // a client that reads
	Subscribes = "subscribes" // what its group reads, as the broker has it
)

// Transactor is a driver whose broker keeps a message back until its sender has
// decided about it, and asks the senders to a destination about one that is left open.
type Transactor interface {
	// OpenTransactional connects; a missing destination is ErrNotFound.
	OpenTransactional(ctx context.Context, at Address, d Destination, o ProducerOptions) (Transactional, error)
}

// Transactional publishes messages that nobody sees before they are committed.
type Transactional interface {
	// Begin returns when the broker has stored the message.
	Begin(ctx context.Context, m Message) (Half, error)
	// Asked waits for the broker's next question about a message, of this sender or of
	// an earlier one. Without an answer it asks again, and also about a copy that it made
	// while the decision came; that one committed too is a second message. After Close it
	// is ErrClosed.
	Asked(ctx context.Context) (Half, error)
	// Close is idempotent.
	Close(ctx context.Context) error
}

// Half is a message that waits for a decision.
type Half interface {
	Message() Message
	// End returns when the broker has taken the decision: consumers get the message, or
	// nobody ever does.
	End(ctx context.Context, commit bool) (Receipt, error)
}

// Destination is where a scenario's messages go, in the broker's own words.
// Which of the keys a product has is said by Driver.Keys.
type Destination struct {
	// Queue is the RabbitMQ queue, published to through the default exchange.
	Queue string `json:"queue,omitempty" jsonschema:"the queue's name"`
	// Topic is what Kafka, RocketMQ and Pulsar publish to.
	Topic string `json:"topic,omitempty" jsonschema:"the topic's name"`
	// Retry is where a message waits whose handling has failed, until it is tried
	// again. Without it the broker takes it back and counts.
	Retry *Place `json:"retry,omitempty" jsonschema:"where a message waits whose handling has failed; without it the broker takes it back and counts"`
	// DLQ is where it ends after max-attempts.
	DLQ *Place `json:"dlq,omitempty" jsonschema:"where a message ends whose handling has failed max-attempts times"`
	// Settings are the product's own keys.
	Settings `json:"-"`

	// Group is who reads a topic: the plain name of the consumer group (Kafka,
	// RocketMQ) or subscription (Pulsar). Empty means Readers' default.
	Group string `json:"-"`
	// Of is whose dead letters lie here: the plain name of the group or subscription
	// that could not handle them.
	Of string `json:"-"`
	// Suffix is appended to every name on the wire, so that runs never meet.
	Suffix string `json:"-"`
}

// Name is the destination's plain name, as log lines and reports show it.
func (d Destination) Name() string { return cmp.Or(d.Queue, d.Topic) }

// Readers is the plain name of the group or subscription that reads a topic.
func (d Destination) Readers() string { return cmp.Or(d.Group, d.Topic+"-group") }

// Kind is the broker's own noun for the destination, as a role's last line
// names it.
func (d Destination) Kind() string {
	if d.Topic != "" {
		return "topic"
	}
	return "queue"
}

// OnWire is a name as the broker sees it.
func (d Destination) OnWire(name string) string {
	if d.Suffix == "" {
		return name
	}
	return name + "-mqlab-" + d.Suffix
}

// ProducerOptions are the settings of a producer.
type ProducerOptions struct {
	ClientName string // shown by the broker's own tools
	Again      bool   // it comes back after it has lost its connection
	Settings          // the product's own keys
}

// ConsumerOptions are the settings of a consumer.
type ConsumerOptions struct {
	ClientName string // shown by the broker's own tools
	Consumer   string // the consumer's name on the broker
	Prefetch   int    // deliveries the broker hands out before an ack; 0 means 1
	Pod        string // where the consumer runs, and comes back to after a crash
	Attempts   int    // of a message, before it is a dead letter; 0: it never is
	Alone      bool   // no other consumer of the destination runs at the same time
	Settings          // the product's own keys
}

// Message is what is published. Body goes out byte for byte.
type Message struct {
	ID            string // messageId of the envelope
	Key           string // the business key (aggregateId)
	Type          string // eventType
	CorrelationID string
	TraceID       string
	// Headers are what else it carries: headers (RabbitMQ, Kafka) or properties
	// (RocketMQ, Pulsar). A delivery's hold those that the broker and the driver
	// have added, too.
	Headers map[string]string
	Body    []byte
	// Sequence is the sender's own number of the message, from 1; 0 for none. A broker
	// that was told to takes only what is numbered higher than what it has.
	Sequence int64
}

// headerAttempt is where whoever sends a message on says which attempt follows.
const headerAttempt = "attempt"

// Attempt is which one the message says that this is; 1 if it says nothing.
func (m Message) Attempt() int {
	n, _ := strconv.Atoi(m.Headers[headerAttempt]) // what is no number says nothing
	return max(1, n)
}

// ForAttempt is the message that says so; the first one says nothing.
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

// Receipt says what the broker answered to a send.
type Receipt struct {
	Fields []Field       // where the message is now, in the broker's words
	Took   time.Duration // from the publish to the broker's confirm
	// Unconfirmed says that nobody waited for an answer: the message is on its way.
	Unconfirmed bool
}

// Field is one of the broker's own words about a message, under the key that a
// log line shows it with: routingKey, partitionOrQueue, offset, brokerMessageId.
// Names in it are plain ones, without a run's suffix.
type Field struct{ Key, Value string }

// Producer publishes one message after another.
type Producer interface {
	// Send returns when the broker has confirmed the message as stored. With
	// ErrUnroutable the receipt holds what it has said of it besides.
	Send(ctx context.Context, m Message) (Receipt, error)
	// Close is idempotent.
	Close(ctx context.Context) error
}

// Redelivered is what the broker said about an earlier handing-over.
type Redelivered string

// What a broker can say: RabbitMQ has a flag; the others know retries only,
// so that the absence of a mark says nothing about a crash.
const (
	Yes     Redelivered = "true"
	No      Redelivered = "false"
	Unknown Redelivered = "unknown"
)

// Marks are the broker's own words about one delivery.
type Marks struct {
	Redelivered Redelivered
	Attempt     int // 1 + the retries that the broker, or who sent it on, has counted
	Consumer    string
	Fields      []Field // where the message lay, in the broker's words
}

// Delivery is one handing-over of a message. It belongs to the goroutine that
// received it until it is settled.
type Delivery interface {
	Message() Message
	Marks() Marks
	// Ack returns when the broker has taken the acknowledgement; else its error is
	// ErrAckRefused or ErrAckUnanswered. Taken does not mean on disk: after a kill of
	// the broker the message can come again when it was acknowledged less than 0.1 s
	// (Pulsar, RabbitMQ's classic queues) or 10 s (RocketMQ) before. Kafka and quorum
	// queues remember every ack that they have answered.
	Ack(ctx context.Context) error
	// Nack gives the message back; with requeue it comes again, without it the
	// broker drops it or moves it to its dead-letter destination.
	Nack(ctx context.Context, requeue bool) error
}

// Consumer turns a push or poll client into one delivery at a time.
type Consumer interface {
	// Receive waits for the next delivery. After Cancel or Close it returns
	// ErrClosed, after a broken connection ErrConnectionLost, and ErrAckRefused
	// when a refused acknowledgement has put this consumer out of its group.
	Receive(ctx context.Context) (Delivery, error)
	// Cancel ends the subscription: no new deliveries, those in hand can still
	// be settled.
	Cancel(ctx context.Context) error
	// Close is idempotent and ends a waiting Receive; what was not settled goes
	// back to the broker.
	Close(ctx context.Context) error
}

// State is the broker's own numbers at one instant.
type State struct {
	// Figures by name, as listed by Driver.Figures; nil means that the broker
	// has no such number yet ("none").
	Figures map[string]*int64 `json:"figures"`
	// Left is what the broker still owes the consumers of the destination; 0
	// means drained.
	Left int64 `json:"left"`
	// Idle reports that no consumer is subscribed and nothing waits for an
	// acknowledgement, as far as the broker knows: a consumer that starts now
	// does not race with the end of an earlier one.
	Idle bool `json:"idle"`
	// Took is how long the broker needed to answer: the numbers' greatest age.
	Took time.Duration `json:"took"`
}

// Inspector asks the broker for its numbers.
type Inspector interface {
	// State is fresh: it shows every confirm, ack and close that was answered
	// before the call. A missing destination is ErrNotFound.
	State(ctx context.Context, d Destination) (State, error)
	// Close is idempotent.
	Close() error
}

// Surveyor is an inspector that knows all queues of its broker.
type Surveyor interface {
	// Survey returns all queues by name. Consumers are counted for d only.
	Survey(ctx context.Context, d Destination) (map[string]Queue, error)
}

// Queue is the state of one queue in a survey.
type Queue struct {
	Messages, Consumers int64
	Forwards            bool          // expired messages go to another queue
	TTL                 time.Duration // when messages expire; 0: never
}
