package rabbitmq

import (
	"math"
	"time"

	"github.com/mqlab/mqlab/brokers"
)

// Keys returns the scenario keys for queues and AMQP channels.
func (Driver) Keys() []brokers.Key {
	return []brokers.Key{
		{Name: "destination.queue", Kind: brokers.Name, Doc: "the queue's name"},
		{Name: "destination.queue-type", Kind: brokers.Word, Words: []string{"classic", "quorum"}, Default: "classic", Doc: "quorum queues are replicated and count deliveries",
			Needs: map[string]brokers.Capability{"quorum": brokers.Quorum}},
		{Name: "destination.transient", Kind: brokers.Truth, Default: "false", Doc: "a queue that does not survive a restart of the broker"},
		brokers.Retention(),
		{Name: "destination.retry.queue", Kind: brokers.Name, Default: "the queue's name plus -retry", Doc: "the retry queue, from which messages return automatically"},
		{Name: "destination.retry.delay", Kind: brokers.Length, Min: int64(time.Millisecond), Max: int64(time.Hour), Step: int64(time.Millisecond), Default: "1s", Doc: "how long a message waits in the retry queue"},
		{Name: "destination.dlq.queue", Kind: brokers.Name, Default: "the queue's name plus -dlq", Doc: "the dead-letter queue"},
		brokers.DeadBy("a quorum queue"), brokers.MaxAttempts(),
		{Name: "producer.transient", Kind: brokers.Truth, Default: "false", Doc: "messages that need not survive a restart of the broker"},
		{Name: "producer.routing-key", Kind: brokers.Name, Default: "the queue's name", Doc: "the queue to which the default exchange routes"},
		{Name: "producer.mandatory", Kind: brokers.Truth, Default: "true", Doc: "the broker returns unroutable messages"},
		brokers.LoseAnswer("only the producer itself can resend the message"),
		{Name: "consumer.prefetch", Kind: brokers.Number, Min: 1, Max: math.MaxUint16, Default: "1", Doc: "maximum number of unacknowledged deliveries"},
		// AMQP 0-9-1 negotiates seconds, in 16 bits.
		{Name: "consumer.heartbeat", Kind: brokers.Length, Min: int64(time.Second), Max: int64(math.MaxUint16 * time.Second), Step: int64(time.Second),
			Default: "the server's", Doc: "the heartbeat timeout, in whole seconds"},
	}
}

// Instance returns "": RabbitMQ consumers have no stable identity.
func (Driver) Instance(brokers.ConsumerOptions) (string, error) { return "", nil }

// Redelivered lists Yes and No: every delivery carries the flag.
func (Driver) Redelivered() []brokers.Redelivered {
	return []brokers.Redelivered{brokers.Yes, brokers.No}
}

// Figures lists the metrics of State: ready and unacknowledged messages, depth
// (their sum) and consumers.
func (Driver) Figures() []string {
	return []string{"ready", "unacknowledged", "depth", "consumers"}
}

// LeftWord returns the term for the messages still to be consumed.
func (Driver) LeftWord() string { return "queueDepth" }

// SentWord returns the status word for a confirmed send.
func (Driver) SentWord() string { return "confirmed" }
