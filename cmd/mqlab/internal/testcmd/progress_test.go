package testcmd

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/console"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/servicetest/progress"
	"github.com/mqlab/mqlab/servicetest/verdict"
)

func TestProgressTellsARepeatedEventFromADuplicate(t *testing.T) {
	t.Parallel()
	for cause, want := range map[string]string{verdict.CauseEventRepeated: "an event was repeated", "bookkeeping": "duplicated"} {
		if got := outcomeOf(progress.Progress{Finding: evidence.Finding{Outcome: evidence.Duplicated, Cause: cause, Warning: true}}); got != want {
			t.Errorf("%s: the progress is %q, want %q", cause, got, want)
		}
	}
}

func TestAWaitHasTheLatestCount(t *testing.T) {
	t.Parallel()
	var s status
	for _, step := range []struct {
		progress.Progress
		want string
	}{
		{progress.Progress{Phase: progress.Baseline, Name: "the first start", Number: 1, Planned: 3}, "baseline run 1/3: the first start"},
		{progress.Progress{Phase: progress.Waiting, Name: "late work"}, "baseline run 1/3: waiting for late work"},
		{progress.Progress{Phase: progress.Injecting, Name: "on delivery", Number: 2, Planned: 31}, "fault 2/31: on delivery"},
		{progress.Progress{Phase: progress.Suspected, Name: "on delivery"}, "fault 2/31: repeating: on delivery"},
		{progress.Progress{Phase: progress.Waiting, Name: "it", Number: 3, Planned: 30, Left: time.Minute}, "fault 3/30, about 1m0s left: waiting for it"},
		{progress.Progress{Phase: progress.Waiting, Name: "late work"}, "fault 3/30: waiting for late work"},
		{progress.Progress{Phase: progress.Waiting, Name: "it", Number: 30, Planned: 30, Left: time.Second}, "fault 30/30: waiting for it"},
		{progress.Progress{}, ""},
	} {
		if got, _ := s.next(step.Progress); got != step.want {
			t.Errorf("the status is %q, want %q", got, step.want)
		}
	}
}

func TestLogHasOneLineForEachFault(t *testing.T) {
	t.Parallel()
	var text strings.Builder
	log := &progressLog{Tester: &Tester{Console: console.New(io.Discard, &text)}}
	for _, p := range []progress.Progress{
		{Phase: progress.Injecting, Name: "on delivery", Number: 1, Planned: 31},
		{Phase: progress.Injecting, Name: "before the ack", Number: 2, Planned: 31, Left: time.Minute},
		{Phase: progress.Waiting, Name: "the program to subscribe"},
		{Phase: progress.Injected, Finding: evidence.Finding{Fault: "before the ack", Outcome: evidence.Duplicated, Reason: "2 rows"}},
		{Phase: progress.Waiting, Name: "one fault", Number: 31, Planned: 31, Left: time.Minute},
		{Phase: progress.Injected, Finding: evidence.Finding{Fault: "on delivery", Outcome: evidence.Once}},
	} {
		log.add(p)
	}
	if want := "fault 1/31, about 1m0s left: before the ack: DUPLICATED: 2 rows\nfault 2/31: on delivery: ok\n"; text.String() != want {
		t.Errorf("the log is %q, want %q", &text, want)
	}
}
