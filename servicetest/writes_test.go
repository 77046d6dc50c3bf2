//go:build linux && (amd64 || arm64)

package servicetest

import (
	"os"
	"slices"
	"testing"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
)

func hasStruck(r *judged, how string) bool {
	return slices.ContainsFunc(r.findings, func(f evidence.Finding) bool { return f.How == how && f.Where != "" })
}

func TestFailedWrite(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	right := newTest(t, "idempotent")
	right.Setup.Choice = history.Choice{FailWrites: true, Only: []string{"error at"}}
	if !hasStruck(expect(t, right, safe), scenario.HowFailWrite) {
		t.Error("no write has failed")
	}
}

func TestSwallowedErrors(t *testing.T) {
	t.Parallel()
	for _, name := range []string{
		"gives-up-after-an-error", "takes-an-error-for-a-duplicate", "requeues-only-the-last-of-a-batch",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test := newTest(t, name)
			test.Setup.Choice = history.Choice{FailWrites: true, Only: []string{"error at", "after the ack"}}
			r := expectRecorded(t, test, notSafe)
			r.expectCauses(t, errorSwallowed)
			for _, f := range r.findings {
				if f.Outcome.Failed() && f.How != scenario.HowFailWrite {
					t.Errorf("%q got the blame", f.Fault)
				}
			}
		})
	}
}

func TestConsumerBehindAScriptIsNoWorker(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	test := newTest(t, "idempotent")
	test.Lab.Scenario.Test.Command = []string{"sh", "-c", `"$0"; exit`, os.Args[0]}
	if hasStruck(expect(t, test, safe), scenario.HowKillWorker) {
		t.Error("the consumer was killed as a worker")
	}
}
