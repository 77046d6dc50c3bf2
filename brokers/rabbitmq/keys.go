package rabbitmq

import (
	"math"
	"time"

	"github.com/mqlab/mqlab/brokers"
)

// Keys are those of queues and of AMQP's channels.
func (Driver) Keys() []brokers.Key {
	return []brokers.Key{
		{Name: "destination.queue", Kind: brokers.Name, Doc: "the queue's name"},
		{Name: "destination.queue-type", Kind: brokers.Word, Words: []string{"classic", "quorum"}, Default: "classic", Doc: "quorum queues are replicated and count deliveries",
			Needs: map[string]brokers.Capability{"quorum": brokers.Quorum}},
		{Name: "destination.transient", Kind: brokers.Truth, Default: "false", Doc: "a queue that does not survive a restart of the broker"},
		brokers.Retention(),
		{Name: "destination.retry.queue", Kind: brokers.Name, Default: "the queue's name and -retry", Doc: "the queue from which a message goes back by itself"},
		{Name: "destination.retry.delay", Kind: brokers.Length, Min: int64(time.Millisecond), Max: int64(time.Hour), Step: int64(time.Millisecond), Default: "1s", Doc: "how long a message waits there"},
		{Name: "destination.dlq.queue", Kind: brokers.Name, Default: "the queue's name and -dlq", Doc: "the queue of dead letters"},
		brokers.DeadBy("a quorum queue"), brokers.MaxAttempts(),
		{Name: "producer.transient", Kind: brokers.Truth, Default: "false", Doc: "messages that need not survive a restart of the broker"},
		{Name: "producer.routing-key", Kind: brokers.Name, Default: "the queue's name", Doc: "the queue that the default exchange looks for"},
		{Name: "producer.mandatory", Kind: brokers.Truth, Default: "true", Doc: "a message for which there is no queue comes back"},
		brokers.LoseAnswer("nobody sends it again but the producer itself"),
		{Name: "consumer.prefetch", Kind: brokers.Number, Min: 1, Max: math.MaxUint16, Default: "1", Doc: "deliveries handed out before an ack"},
		// AMQP 0-9-1 negotiates seconds, in 16 bits.
		{Name: "consumer.heartbeat", Kind: brokers.Length, Min: int64(time.Second), Max: int64(math.MaxUint16 * time.Second), Step: int64(time.Second),
			Default: "the server's", Doc: "the broker's patience with a silent client, in whole seconds"},
	}
}

// Instance is nobody: RabbitMQ does not know a consumer again.
func (Driver) Instance(brokers.ConsumerOptions) (string, error) { return "", nil }

// Redelivered is a flag that every delivery has.
func (Driver) Redelivered() []brokers.Redelivered {
	return []brokers.Redelivered{brokers.Yes, brokers.No}
}

// Figures lists the numbers of State: ready and unacknowledged messages, depth
// (their sum) and consumers.
func (Driver) Figures() []string {
	return []string{"ready", "unacknowledged", "depth", "consumers"}
}

// SentWord is the status word of a confirmed send.
func (Driver) SentWord() string { return "confirmed" }
