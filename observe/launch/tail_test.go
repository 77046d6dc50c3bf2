package launch

import (
	"bytes"
	"strings"
	"testing"
)

func TestTailDropsColours(t *testing.T) {
	var tail Tail
	for _, part := range []string{"\x1b[2m12:00\x1b[0m \x1b[1;", "31mERROR\x1b[m [2m]"} {
		_, _ = tail.Write([]byte(part))
	}
	if got, want := tail.Lines(1), "12:00 ERROR [2m]"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAFullTailKeepsWholeLinesWithoutCopyingEachTime(t *testing.T) {
	var tail Tail
	lines := bytes.Repeat([]byte("error: no route\n"), 2000)
	if copies := testing.AllocsPerRun(3, func() {
		for range 100 {
			_, _ = tail.Write(lines[3:])
		}
	}); copies > 5 {
		t.Errorf("100 writes have copied the tail %.0f times", copies)
	}
	if text := tail.Whole(); !strings.HasPrefix(text, "error: ") {
		t.Errorf("the text begins with %.20q", text)
	}
}
