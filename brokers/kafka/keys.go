package kafka

import (
	"cmp"
	"errors"
	"time"

	"github.com/mqlab/mqlab/brokers"
)

// Keys are those of topics and of group members.
func (Driver) Keys() []brokers.Key {
	return []brokers.Key{
		{Name: "destination.topic", Kind: brokers.Name, Doc: "the topic's name"},
		// More than a lab needs, and few enough for one broker.
		{Name: "destination.partitions", Kind: brokers.Number, Min: 1, Max: 100, Default: "1", Doc: "the number of the topic's partitions"},
		brokers.Retention(),
		{Name: "destination.retry.topic", Kind: brokers.Name, Default: "the topic's name and -retry", Doc: "the topic from which a message is read again; the group reads it too"},
		{Name: "destination.dlq.topic", Kind: brokers.Name, Default: "the topic's name and -dlq", Doc: "the topic of dead letters"},
		brokers.MaxAttempts(), brokers.OutputTopic(),
		{Name: "producer.idempotent", Kind: brokers.Truth, Default: "true", Doc: "the client numbers its records, so that the broker knows one that it sends again"},
		brokers.LoseAnswer("the client sends it again"),
		{Name: "consumer.group", Kind: brokers.Name, Default: "the topic's name and -group", Doc: "the consumer group"},
		{Name: "consumer.instance", Kind: brokers.Name, Default: "the store's name when no other consumer can run at the same time", Doc: "group.instance.id of a static member"},
		{Name: "consumer.membership", Kind: brokers.Word, Words: []string{static, dynamic}, Default: "static when no other consumer can run at the same time",
			Doc: "a static member comes back to its own place"},
		{Name: "consumer.protocol", Kind: brokers.Word, Words: []string{"classic", nextProtocol}, Default: "classic", Doc: "the group protocol: consumer is that of KIP-848"},
		// The upper bound is group.max.session.timeout.ms, shortened to what a lab can wait for.
		{Name: "consumer.session", Kind: brokers.Length, Min: int64(time.Second), Max: int64(5 * time.Minute), Default: "45s", Doc: "how long the broker waits for a silent member"},
		{Name: "consumer.isolation", Kind: brokers.Word, Words: []string{"read-uncommitted", "read-committed"}, Default: "read-uncommitted", Doc: "whether messages of open transactions are read"},
	}
}

const (
	static       = "static"
	dynamic      = "dynamic"
	nextProtocol = "consumer"
)

// Instance is group.instance.id; without one the member is dynamic. In KIP-848 a
// crashed static member blocks its own return, so there nobody is static who was
// not told to be.
func (Driver) Instance(o brokers.ConsumerOptions) (string, error) {
	named, membership, next := o.Settings["instance"], o.Settings["membership"], o.Settings["protocol"] == nextProtocol
	switch {
	case membership == dynamic && named != "":
		return "", errors.New("a dynamic member has no instance")
	case next && o.Settings["session"] != "":
		return "", errors.New("in the group protocol consumer the broker alone decides about the session")
	case named != "" || membership == static:
		return cmp.Or(named, o.Pod), nil
	case membership == dynamic, next, !o.Alone:
		return "", nil
	}
	return o.Pod, nil
}

// Redelivered is unknown at all times: Kafka has positions and no marks.
func (Driver) Redelivered() []brokers.Redelivered { return []brokers.Redelivered{brokers.Unknown} }

// Figures lists the numbers of State, summed over the partitions: committed
// (the group's positions; none before the first commit), end (of the log), lag
// (what lies between the two) and members of the group, a static one that is
// away included.
func (Driver) Figures() []string { return []string{"committed", "end", "lag", "members"} }

// SentWord is the status word of a send that all replicas have.
func (Driver) SentWord() string { return "produced" }
