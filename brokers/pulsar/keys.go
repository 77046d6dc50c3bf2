package pulsar

import (
	"fmt"

	"github.com/mqlab/mqlab/brokers"
)

// Keys returns the scenario keys for topics and subscriptions.
func (Driver) Keys() []brokers.Key {
	return []brokers.Key{
		{Name: "destination.topic", Kind: brokers.Name, Dashes: true, Doc: "the topic's name"},
		{Name: "destination." + deduplication, Kind: brokers.Truth, Default: "false", Doc: "the broker drops a message unless its sequence number exceeds the producer's earlier numbers; a relay uses the numbers of its outbox"},
		{Name: "destination.dlq.topic", Kind: brokers.Name, Default: "the topic's name plus -dlq", Doc: "the dead-letter topic"},
		brokers.DeadBy("its client"), brokers.MaxAttempts(),
		{Name: "consumer.prefetch", Kind: brokers.Number, Min: 1, Max: 10_000, Default: "1", Doc: "the size of the receiver queue"},
		{Name: "consumer.subscription", Kind: brokers.Name, Default: "the topic's name plus -group", Doc: "the subscription"},
		{Name: "consumer.subscription-type", Kind: brokers.Word, Words: []string{"exclusive", "shared", "failover", "key-shared"}, Default: "exclusive; shared where messages have several attempts",
			Doc: "how messages are distributed among consumers"},
	}
}

const deduplication = "deduplication"

// Instance returns "": Pulsar consumers have no stable identity. Several attempts require
// a shared or key-shared subscription, because other types do not count attempts.
func (Driver) Instance(o brokers.ConsumerOptions) (string, error) {
	kind, err := subscriptionType(o)
	uncounted := err == nil && !isShared(kind)
	if uncounted && o.Attempts > 1 {
		return "", fmt.Errorf("%s subscriptions do not count attempts: use shared or key-shared", o.Settings["subscription-type"])
	}
	return "", nil
}

// Redelivered lists Yes and Unknown: Pulsar flags redeliveries after a nack, but not after a crash.
func (Driver) Redelivered() []brokers.Redelivered {
	return []brokers.Redelivered{brokers.Yes, brokers.Unknown}
}

// Figures lists the metrics of State: backlog (all unacknowledged messages, including
// delayed messages), unacknowledged (delivered; none while an exclusive or failover
// subscription has a consumer), pending (delayed) and consumers.
func (Driver) Figures() []string {
	return []string{"backlog", "unacknowledged", "pending", "consumers"}
}

// LeftWord returns the term for the messages still to be consumed.
func (Driver) LeftWord() string { return "backlog" }

// SentWord returns the status word for a confirmed send.
func (Driver) SentWord() string { return "produced" }
