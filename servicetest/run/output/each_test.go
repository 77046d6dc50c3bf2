package output

import (
	"strings"
	"testing"
)

func TestThrownForEach(t *testing.T) {
	const failure = "12:00:01 WARNING KeyError: 'amount' in order-17\n"
	for name, c := range map[string]struct {
		line                   string
		ofEight, ofThree, idle int
		want                   bool
	}{
		"each message":          {failure, 8, 3, 0, true},
		"each message twice":    {failure, 16, 6, 0, true},
		"also at each start":    {failure, 10, 4, 1, true},
		"often at each start":   {failure, 28, 13, 10, true},
		"only at each start":    {failure, 16, 8, 8, false},
		"some messages":         {failure, 4, 0, 0, false},
		"a timer":               {failure, 8, 8, 0, false},
		"also without messages": {failure, 8, 3, 1, false},
		"a field":               {"INFO stored order-17 lastError=None\n", 8, 3, 0, false},
		"no exception":          {"handled with errors=0\n", 8, 3, 0, false},
	} {
		run := func(lines, messages, starts int) Run {
			return Run{"ERROR cannot reach the metrics server\n" + strings.Repeat(c.line, lines), messages, starts}
		}
		if got := thrownForEach(run(c.ofEight, 8, 2), run(c.ofThree, 3, 1), run(c.idle, 0, 1)); (got != "") != c.want {
			t.Errorf("%s: found %q", name, got)
		}
	}
}

func TestEqualRunsDoNotBlameMessagesForTheStart(t *testing.T) {
	run := Run{Text: strings.Repeat("ConnectionRefusedError: metrics\n", 13), Messages: 8, Starts: 1}
	if got := thrownForEach(run, run); got != "" {
		t.Errorf("found %q", got)
	}
}
