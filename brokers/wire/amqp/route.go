package amqp

import (
	"slices"
	"strings"
)

// Routes reports whether an exchange of some type passes a message with a routing key on through a binding.
func Routes(kind, binding, key string) bool {
	return kind == "fanout" || kind == "direct" && binding == key || kind == "topic" && topicMatch(words(binding), words(key))
}

// words splits a topic as RabbitMQ does: an empty key has no word at all.
func words(key string) []string {
	if key == "" {
		return nil
	}
	return strings.Split(key, ".")
}

// topicMatch runs in O(len(pattern) * len(key)), so a pattern full of # cannot stall the
// broker. Like a shell glob, the match backtracks only to the last #.
func topicMatch(pattern, key []string) bool {
	p, k := 0, 0
	hash, from := -1, 0
	for k < len(key) {
		wordMatches := p < len(pattern) && (pattern[p] == "*" || pattern[p] == key[k])
		switch {
		case p < len(pattern) && pattern[p] == "#":
			hash, from = p, k
			p++
		case wordMatches:
			p++
			k++
		case hash >= 0:
			from++
			p, k = hash+1, from
		default:
			return false
		}
	}
	return !slices.ContainsFunc(pattern[p:], func(w string) bool { return w != "#" })
}
