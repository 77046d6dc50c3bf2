package testcmd

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/console"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/explore"
)

func TestProgressTellsARepeatedEventFromADuplicate(t *testing.T) {
	t.Parallel()
	for cause, want := range map[string]string{assert.CauseEventRepeated: "an event was repeated", "redone": "duplicated"} {
		if got := soFar(&evidence.Finding{Outcome: evidence.Duplicated, Cause: cause}); got != want {
			t.Errorf("%s: the progress is %q, want %q", cause, got, want)
		}
	}
}

func TestLogNamesEachFaultAndEachLongWait(t *testing.T) {
	t.Parallel()
	var log strings.Builder
	a := &Tester{Console: console.New(io.Discard, &log)}
	a.logProgress(explore.Progress{Phase: explore.Injecting, Name: "on delivery", Number: 12, Planned: 31, Left: time.Minute})
	for range 2 {
		a.logProgress(explore.Progress{Phase: explore.Waiting, Name: "the program to subscribe"})
	}
	if want := "fault 12/31, about 1m0s left: on delivery\nwaiting for the program to subscribe\n"; log.String() != want {
		t.Errorf("the log is %q, want %q", &log, want)
	}
}
