package pulsar

import (
	"fmt"

	"github.com/apache/pulsar-client-go/pulsar"

	"github.com/mqlab/mqlab/brokers"
)

// Keys are those of topics and subscriptions.
func (Driver) Keys() []brokers.Key {
	return []brokers.Key{
		{Name: "destination.topic", Kind: brokers.Name, Doc: "the topic's name"},
		{Name: "destination." + deduplication, Kind: brokers.Truth, Default: "false", Doc: "the broker drops what its sender has numbered no higher than an earlier message; a relay numbers as its outbox does"},
		{Name: "destination.dlq.topic", Kind: brokers.Name, Default: "the topic's name and -dlq", Doc: "the topic of dead letters"},
		brokers.DeadBy("its client"), brokers.MaxAttempts(),
		{Name: "consumer.prefetch", Kind: brokers.Number, Min: 1, Max: 10_000, Default: "1", Doc: "the size of the receiver queue"},
		{Name: "consumer.subscription", Kind: brokers.Name, Default: "the topic's name and -group", Doc: "the subscription"},
		{Name: "consumer.subscription-type", Kind: brokers.Word, Words: []string{"exclusive", "shared", "failover", "key-shared"}, Default: "exclusive; shared where messages have several attempts",
			Doc: "who of several consumers gets a message"},
	}
}

// deduplication is a topic's key.
const deduplication = "deduplication"

// Instance is nobody: Pulsar does not know a consumer again. Attempts are counted
// where several consumers share a subscription, and nowhere else.
func (Driver) Instance(o brokers.ConsumerOptions) (string, error) {
	if kind, err := subscriptionType(o); err == nil && o.Attempts > 1 && kind != pulsar.Shared && kind != pulsar.KeyShared {
		return "", fmt.Errorf("an %s subscription does not count the attempts of a message: say shared or key-shared", o.Settings["subscription-type"])
	}
	return "", nil
}

// Redelivered marks what a consumer gave back; Pulsar does not mark what one that died had
// in its hands.
func (Driver) Redelivered() []brokers.Redelivered {
	return []brokers.Redelivered{brokers.Yes, brokers.Unknown}
}

// Figures lists the numbers of State: backlog (every message that the
// subscription has not acknowledged, delayed ones too), unacknowledged (handed
// out; the consumer of an exclusive or failover subscription has none: the broker
// does not count there), pending (delayed) and consumers.
func (Driver) Figures() []string {
	return []string{"backlog", "unacknowledged", "pending", "consumers"}
}

// SentWord is the status word of a confirmed send.
func (Driver) SentWord() string { return "produced" }
