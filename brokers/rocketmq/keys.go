package rocketmq

import "github.com/mqlab/mqlab/brokers"

// Keys returns the scenario keys for topics, producers and group members.
func (Driver) Keys() []brokers.Key {
	return []brokers.Key{
		{Name: "destination.topic", Kind: brokers.Name, Dashes: true, Doc: "the topic's name"},
		{Name: "destination.dlq.topic", Kind: brokers.Name, Default: "the topic's name plus -dlq", Doc: "the dead-letter topic"},
		brokers.DeadBy("the broker, in the group's %DLQ% topic"), brokers.MaxAttempts(),
		{Name: "destination.trace", Kind: brokers.Truth, Default: "false",
			Doc: "record each send, receive and ack in a trace topic, as the official clients do; one-way and half messages are not traced"},
		{Name: "producer.one-way", Kind: brokers.Truth, Default: "false", Doc: "send messages without waiting for a response"},
		{Name: "consumer.group", Kind: brokers.Name, Default: "the topic's name plus -group", Doc: "the consumer group"},
		{Name: "consumer.tag", Kind: brokers.Name, Default: "any", Doc: "subscribe to this tag only; a message's tag is its eventType"},
		{Name: "consumer.instance", Kind: brokers.Name, Default: "the store's name when no other consumer can run at the same time",
			Doc: "the instance name; the member that sorts first gets the queue"},
	}
}

// Instance returns the instance name. The pod name is the default only for a sole
// consumer, because concurrent consumers need distinct names.
func (Driver) Instance(o brokers.ConsumerOptions) (string, error) {
	if named := o.Settings["instance"]; named != "" || !o.Alone {
		return named, nil
	}
	return o.Pod, nil
}

// Redelivered lists Yes and Unknown: RocketMQ flags redeliveries after a nack, but not
// after a crash.
func (Driver) Redelivered() []brokers.Redelivered {
	return []brokers.Redelivered{brokers.Yes, brokers.Unknown}
}

// Figures lists the metrics of State: end (the topic's next offset), committed (the
// group's offset on the broker), lag (end minus committed), pending (retries that are
// scheduled or in the retry topic) and consumers.
func (Driver) Figures() []string {
	return []string{"end", "committed", "lag", "pending", "consumers"}
}

// LeftWord returns the term for the messages still to be consumed.
func (Driver) LeftWord() string { return "lag" }

// SentWord returns the status word for a confirmed send.
func (Driver) SentWord() string { return "produced" }
