package amqp

import (
	"strings"
	"testing"
)

func TestTopicMatch(t *testing.T) {
	for _, c := range []struct {
		pattern, key string
		want         bool
	}{
		{"a.b", "a.b", true},
		{"a.b", "a.b.c", false},
		{"*", "a", true},
		{"*", "", false},
		{"*", "a.b", false},
		{"#", "", true},
		{"#", "a.b.c", true},
		{"#.b", "b", true},
		{"#.b", "a.b", true},
		{"#.b", "a.b.c", false},
		{"a.#", "a", true},
		{"a.#.c", "a.c", true},
		{"a.#.c", "a.b.b.c", true},
		{"a.#.b.#.c", "a.b.x.b.c", true},
		{"a.#.b.#.c", "a.x.c", false},
		{"#.*", "", false},
		{"#.*", "a", true},
		{"*.#.*", "a", false},
		{"*.#.*", "a.b", true},
		{"#.a.#", "x.a.y", true},
		{"", "", true},
		{"", "a", false},
		{"a..b", "a..b", true},
		{"a.*.b", "a..b", true},
		{".", ".", true},
	} {
		if got := topicMatch(words(c.pattern), words(c.key)); got != c.want {
			t.Errorf("pattern %q, key %q: %v", c.pattern, c.key, got)
		}
	}
}

// TestTopicMatchIsBounded would hang if the match backtracked to every #.
func TestTopicMatchIsBounded(t *testing.T) {
	pattern := words(strings.Repeat("#.a.", 60) + "b")
	key := words(strings.Repeat("a.", 127) + "c")
	if topicMatch(pattern, key) {
		t.Error("unexpected match")
	}
}
