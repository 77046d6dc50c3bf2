package process

import (
	"os/exec"
	"strconv"
	"strings"
	"testing"
)

func TestOnlyACoarseChildHasCoarseTimers(t *testing.T) {
	slackOf := func(start func(*exec.Cmd) (func() error, error)) string {
		var out strings.Builder
		c := exec.CommandContext(t.Context(), "cat", "/proc/self/timerslack_ns")
		c.Stdout = &out
		wait, err := start(c)
		if err == nil {
			err = wait()
		}
		if err != nil {
			t.Fatal(err)
		}
		return strings.TrimSpace(out.String())
	}
	normal, coarse := slackOf(Start), strconv.FormatInt(timerSlack.Nanoseconds(), 10)
	for range 20 { // Start must get a thread that StartCoarse has used
		if got := slackOf(StartCoarse); got != coarse {
			t.Fatalf("StartCoarse: a slack of %s ns, want %s", got, coarse)
		}
		if got := slackOf(Start); got != normal {
			t.Fatalf("Start: a slack of %s ns, want %s", got, normal)
		}
	}
}
