package kafka

import (
	"cmp"
	"errors"
	"time"

	"github.com/mqlab/mqlab/brokers"
)

// Keys returns the scenario keys for topics, producers and group members.
func (Driver) Keys() []brokers.Key {
	return []brokers.Key{
		{Name: "destination.topic", Kind: brokers.Name, Doc: "the topic's name"},
		// The maximum is ample for a lab and small enough for a single broker.
		{Name: "destination.partitions", Kind: brokers.Number, Min: 1, Max: 100, Default: "1", Doc: "the number of the topic's partitions"},
		brokers.Retention(),
		{Name: "destination.retry.topic", Kind: brokers.Name, Default: "the topic's name plus -retry", Doc: "the retry topic, which the group also reads"},
		{Name: "destination.dlq.topic", Kind: brokers.Name, Default: "the topic's name plus -dlq", Doc: "the dead-letter topic"},
		brokers.MaxAttempts(), brokers.OutputTopic(),
		{Name: "producer.idempotent", Kind: brokers.Truth, Default: "true", Doc: "the client numbers its records, so that the broker can drop resent duplicates"},
		brokers.LoseAnswer("the client resends the message"),
		{Name: "consumer.group", Kind: brokers.Name, Default: "the topic's name plus -group", Doc: "the consumer group"},
		{Name: "consumer.instance", Kind: brokers.Name, Default: "the store's name when no other consumer can run at the same time", Doc: "group.instance.id of a static member"},
		{Name: "consumer.membership", Kind: brokers.Word, Words: []string{static, dynamic}, Default: "static when no other consumer can run at the same time",
			Doc: "a static member keeps its partitions across restarts"},
		{Name: "consumer.protocol", Kind: brokers.Word, Words: []string{"classic", nextProtocol}, Default: "classic", Doc: "the group protocol: consumer selects KIP-848"},
		// The maximum is below group.max.session.timeout.ms because a lab cannot wait that long.
		{Name: "consumer.session", Kind: brokers.Length, Min: int64(time.Second), Max: int64(5 * time.Minute), Default: "45s", Doc: "how long the broker waits for a silent member"},
		{Name: "consumer.isolation", Kind: brokers.Word, Words: []string{"read-uncommitted", "read-committed"}, Default: "read-uncommitted", Doc: "whether messages of open transactions are read"},
	}
}

const (
	static       = "static"
	dynamic      = "dynamic"
	nextProtocol = "consumer"
)

// Instance returns group.instance.id, or "" for a dynamic member. Under KIP-848 a crashed
// static member blocks its own restart, so members are static only on request.
func (Driver) Instance(o brokers.ConsumerOptions) (string, error) {
	named, membership, next := o.Settings["instance"], o.Settings["membership"], o.Settings["protocol"] == nextProtocol
	switch {
	case membership == dynamic && named != "":
		return "", errors.New("a dynamic member must not set instance")
	case next && o.Settings["session"] != "":
		return "", errors.New("session cannot be combined with protocol: consumer, where the broker sets the timeout")
	case named != "" || membership == static:
		return cmp.Or(named, o.Pod), nil
	case membership == dynamic, next, !o.Alone:
		return "", nil
	}
	return o.Pod, nil
}

// Redelivered lists only Unknown: Kafka does not flag redeliveries.
func (Driver) Redelivered() []brokers.Redelivered { return []brokers.Redelivered{brokers.Unknown} }

// Figures lists the metrics of State, summed over partitions: committed (the group's
// offsets; none before the first commit), end (log end offsets), lag (their difference)
// and members (including disconnected static members).
func (Driver) Figures() []string { return []string{"committed", "end", "lag", "members"} }

// LeftWord returns the term for the messages still to be consumed.
func (Driver) LeftWord() string { return "lag" }

// SentWord returns the status word for a send that all in-sync replicas confirmed.
func (Driver) SentWord() string { return "produced" }
