//go:build linux && amd64

package consumertest

import (
	"os"
	"slices"
	"testing"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/report"
	"github.com/mqlab/mqlab/labs"
)

func hasStruck(r *Result, how string) bool {
	return slices.ContainsFunc(r.Runs, func(run report.Run) bool {
		return run.Report.Finding.How == how && run.Report.Finding.Where != ""
	})
}

func TestFailedWrite(t *testing.T) {
	t.Parallel()
	right := newTest(t, "idempotent")
	right.FailWrites = true
	if !hasStruck(expect(t, right, safe), labs.HowFailWrite) {
		t.Error("no write has failed")
	}
}

func TestSwallowedErrors(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"gives-up-after-an-error", "takes-an-error-for-a-duplicate", "requeues-only-the-last-of-a-batch"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test := newTest(t, name)
			test.FailWrites, test.Only = true, []string{"error at", "after the ack"}
			r := expect(t, test, notSafe)
			expectCause(t, r, errorSwallowed)
			for _, run := range r.Runs {
				if f := run.Report.Finding; f.Outcome.Failed() && f.How != labs.HowFailWrite {
					t.Errorf("%q got the blame", f.Fault)
				}
			}
		})
	}
}

func TestConsumerBehindAScriptIsNoWorker(t *testing.T) {
	t.Parallel()
	test := newTest(t, "idempotent")
	test.Lab.Scenario.Test.Command = []string{"sh", "-c", `"$0"; exit`, os.Args[0]}
	if hasStruck(expect(t, test, safe), labs.HowKillWorker) {
		t.Error("the consumer was killed as a worker")
	}
}

func TestRejectedMessageNeedsADeadLetterExchangeToWaitElsewhere(t *testing.T) {
	t.Parallel()
	for forwards, want := range map[bool]string{false: "", true: "other"} {
		s := newSession(newTest(t, "idempotent"))
		s.seen.queues = map[string]brokers.Queue{queue: {Forwards: forwards}, "other": {Messages: 1}}
		if got, _ := s.whereabouts(&message{ending: rejected}); got != want {
			t.Errorf("dead-letter exchange %v: the message waits in %q, want %q", forwards, got, want)
		}
	}
}
