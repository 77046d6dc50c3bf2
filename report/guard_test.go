package report

import (
	"fmt"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
)

func TestTheConditionOfAMissedStepIsQuoted(t *testing.T) {
	code := []string{"def index():", "    put()", "", "def handle():", "    new = insert()", "    if new:", "        index()", "    ack()"}
	at := func(line int) moment.Frame { return moment.Frame{File: "a", Line: line, Code: code, First: 1} }
	for want, missed := range map[string][]moment.Frame{
		"[a:5 a:6 a:7 a:2]": {at(2), at(7)},
		"[a:5 a:6 a:7]":     {at(7)},
		"[a:5 a:8]":         {at(8)},
	} {
		s := Story{Steps: []Step{{State: "done", Frames: []moment.Frame{at(5)}}, {State: "not reached", Frames: missed}}}
		if got := fmt.Sprint(s.withGuards(s.Code())); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
