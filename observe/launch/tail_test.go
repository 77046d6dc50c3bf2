package launch

import "testing"

func TestTailDropsColours(t *testing.T) {
	var tail Tail
	for _, part := range []string{"\x1b[2m12:00\x1b[0m \x1b[1;", "31mERROR\x1b[m [2m]"} {
		_, _ = tail.Write([]byte(part))
	}
	if got, want := tail.Lines(1), "12:00 ERROR [2m]"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
