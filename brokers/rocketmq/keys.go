package rocketmq

import "github.com/mqlab/mqlab/brokers"

// Keys are those of topics and of group members.
func (Driver) Keys() []brokers.Key {
	return []brokers.Key{
		{Name: "destination.topic", Kind: brokers.Name, Doc: "the topic's name"},
		{Name: "destination.dlq.topic", Kind: brokers.Name, Default: "the topic's name and -dlq", Doc: "the topic of dead letters"},
		brokers.DeadBy("the broker, in the group's %DLQ% topic"), brokers.MaxAttempts(),
		{Name: "destination.trace", Kind: brokers.Truth, Default: "false",
			Doc: "who sends, takes and acknowledges a message writes that down in a topic beside it, as the official clients do; one-way and half messages are left out"},
		{Name: "producer.one-way", Kind: brokers.Truth, Default: "false", Doc: "messages are sent and no answer is waited for"},
		{Name: "consumer.group", Kind: brokers.Name, Default: "the topic's name and -group", Doc: "the consumer group"},
		{Name: "consumer.tag", Kind: brokers.Name, Default: "any", Doc: "the only tag that it subscribes to; that of a message is its eventType"},
		{Name: "consumer.instance", Kind: brokers.Name, Default: "the store's name when no other consumer can run at the same time",
			Doc: "the instance name; the member that sorts first gets the queue"},
	}
}

// Instance is the instance name; a consumer that is not alone needs one of its
// own.
func (Driver) Instance(o brokers.ConsumerOptions) (string, error) {
	if named := o.Settings["instance"]; named != "" || !o.Alone {
		return named, nil
	}
	return o.Pod, nil
}

// Redelivered marks what a consumer gave back; RocketMQ does not mark what one that died
// had in its hands.
func (Driver) Redelivered() []brokers.Redelivered {
	return []brokers.Redelivered{brokers.Yes, brokers.Unknown}
}

// Figures lists the numbers of State: end (where the topic's next message will
// lie), committed (the group's offset on the broker), lag (end minus committed),
// pending (what comes again later or waits in the retry topic) and consumers.
func (Driver) Figures() []string {
	return []string{"end", "committed", "lag", "pending", "consumers"}
}

// SentWord is the status word of a confirmed send.
func (Driver) SentWord() string { return "produced" }
