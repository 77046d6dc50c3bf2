package helptext

import (
	"strings"
	"testing"

	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/scenario"
)

// Every checkpoint has a description.
func TestMeanings(t *testing.T) {
	t.Parallel()
	for _, cp := range gate.Checkpoints() {
		if scenario.CheckpointMeanings()[cp] == "" {
			t.Errorf("%s has no meaning", cp)
		}
	}
}

// A name never runs into its text, and the text stays in its column.
func TestEntry(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{
		"":        "        text\n",
		"abcd":    "  abcd  text\n",
		"abcde":   "  abcde\n        text\n",
		"abcdef":  "  abcdef\n        text\n",
		"abcdefg": "  abcdefg\n        text\n",
	} {
		var b strings.Builder
		p := page{w: &b}
		p.entry(0, 6, name, "text")
		if b.String() != want {
			t.Errorf("entry %q = %q, want %q", name, b.String(), want)
		}
	}
}
