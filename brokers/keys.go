package brokers

import (
	"strconv"
	"time"
)

// Key describes a product-specific scenario key. Validation, editor completion and help
// are generated from these descriptions.
type Key struct {
	Name    string // dotted: destination.partitions, consumer.session
	Kind    KeyKind
	Words   []string // allowed values of a Word
	Min     int64    // lower bound of a Number, or of a Length in nanoseconds
	Max     int64    // upper bound, in the unit of Min
	Step    int64    // a Length must be a multiple of Step; 0 allows any
	Dashes  bool     // of the NameKey: the dots in destination.name become dashes
	Default string
	Doc     string
	// Needs maps a value to the capability required of the broker.
	Needs map[string]Capability
}

// The keys that name a destination. A driver has exactly one of these keys.
const (
	QueueKey = "destination.queue"
	TopicKey = "destination.topic"
)

// NameKey returns the driver's key for the name of a destination.
func NameKey(d Driver) Key {
	for _, k := range d.Keys() {
		if k.Name == QueueKey || k.Name == TopicKey {
			return k
		}
	}
	return Key{}
}

// Named returns the queue or the topic with a name, whichever the driver has.
func Named(d Driver, name string) Destination {
	if NameKey(d).Name == QueueKey {
		return Destination{Queue: name}
	}
	return Destination{Topic: name}
}

// Retention returns the key destination.retention.
func Retention() Key {
	return Key{Name: "destination." + retention, Kind: Length, Min: int64(time.Millisecond), Max: int64(24 * time.Hour), Step: int64(time.Millisecond), Default: "the broker's",
		Doc: "how long the broker keeps a message, whether or not it was consumed"}
}

const retention = "retention"

// Retention returns the retention time in milliseconds, or 0 for the broker's default.
func (d Destination) Retention() int64 { return d.Duration(retention).Milliseconds() }

// LoseAnswer returns the key producer.lose-answer. The text then describes the consequence.
func LoseAnswer(then string) Key {
	return Key{Name: "producer." + loseAnswer, Kind: Truth, Default: "false",
		Doc: "drop the broker's response to the first message and close the connection: " + then}
}

const loseAnswer = "lose-answer"

// LosesAnswer reports whether to drop the response to the first message. A reconnected
// producer drops nothing.
func (o ProducerOptions) LosesAnswer() bool { return o.Is(loseAnswer) && !o.Again }

// KeyKind is the type of a key's value.
type KeyKind string

// The kinds of values.
const (
	Name   KeyKind = "a name"
	Word   KeyKind = "a word"
	Number KeyKind = "a whole number"
	Truth  KeyKind = "true or false"
	Length KeyKind = "a duration"
)

// Settings holds the values of product-specific keys, indexed by the last part of the key
// name. The values are already validated, so the getters treat unparsable text as absent.
type Settings map[string]string

// Int returns an integer setting, or 0 if absent.
func (s Settings) Int(key string) int {
	n, _ := strconv.Atoi(s[key])
	return n
}

// Is reports whether a boolean setting is true.
func (s Settings) Is(key string) bool { return s[key] == "true" }

// Duration returns a duration setting, or 0 if absent.
func (s Settings) Duration(key string) time.Duration {
	d, _ := time.ParseDuration(s[key])
	return d
}
