package source

import (
	"strings"
	"testing"
)

func TestNearest(t *testing.T) {
	t.Parallel()
	known := []string{"before-ack", "after-ack", "before-commit", "after-commit"}
	many := strings.Fields(strings.Repeat("abcdefghijkl ", 30))
	for _, tt := range []struct {
		word  string
		known []string
		want  string
	}{
		{"befor-ack", known, `; did you mean "before-ack"?`},
		{"BEFORE-ACK", known, `; did you mean "before-ack"?`},
		{"before_ack", known, `; did you mean "before-ack"?`},
		{"zzzzzzzzzzzzzzz", known, "; choose from before-ack, after-ack, before-commit, after-commit"},
		{"zzzzzzzzzzzzzzz", many, ""},
		{"--dry-run", []string{"--dry", "--timeout"}, `; did you mean "--dry"?`},
		{"x", nil, ""},
		{"", known, "; choose from before-ack, after-ack, before-commit, after-commit"},
		{"aa", []string{"ab", "ac", "ad", "ae"}, `; did you mean "ab" or "ac" or "ad"?`},
		{"Bestellung-é", known, "; choose from before-ack, after-ack, before-commit, after-commit"},
	} {
		if got := Nearest(tt.word, tt.known); got != tt.want {
			t.Errorf("Nearest(%q) = %q, want %q", tt.word, got, tt.want)
		}
	}
}
