//go:build linux && (amd64 || arm64)

package servicetest

import (
	"log"
	"testing"

	"github.com/mqlab/mqlab/scenario"
)

// stumblers are consumers that fail at their first attempt at every message, after writing a marker.
var stumblers = map[string]func(){
	"exits-after-the-marker":       func() { consumer{dial("localhost")}.once(exitIfNew) },
	"requeues-after-the-marker":    func() { rejectIfNew(true) },
	"rejects-after-the-marker":     func() { rejectIfNew(false) },
	"kafka/exits-after-the-marker": func() { member().once(exitIfNew) },
	"worker-exits-after-the-marker": func() {
		q := openJobQueue()
		q.LMove(q.ctx, "working", "jobs", "LEFT", "LEFT")
		for {
			job := must(q.BLMove(q.ctx, "jobs", "working", "LEFT", "RIGHT", 0).Result())
			exitIfNew(idOf(job))
			q.LRem(q.ctx, "working", 1, job)
		}
	},
}

func rejectIfNew(requeue bool) {
	consumer{dial("localhost")}.each(1, func(o order) {
		if markIfNew(o.id) {
			check(o.Reject(requeue))
			return
		}
		o.ack()
	})
}

func markIfNew(id string) bool {
	defer markDone(id)
	return !exists("done/" + id)
}

func exitIfNew(id string) {
	if markIfNew(id) {
		log.Fatal("the order has no amount")
	}
}

func TestRemainsOfAFailedAttemptAreNoFootprint(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(*testing.T, string, ...string) *Test{
		"exits-after-the-marker":        newTest,
		"requeues-after-the-marker":     newTest,
		"rejects-after-the-marker":      newTest,
		"kafka/exits-after-the-marker":  newTopicTest,
		"worker-exits-after-the-marker": newWorkerTest,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test := prepare(t, name)
			test.Lab.Scenario.Test.Probe, test.Setup.Choice.Dry = string(scenario.ProbeState), true
			expectRefusal(t, test, "every message was rejected or redelivered")
		})
	}
}

func TestProbeVouchesForWorkThatTakesTwoAttempts(t *testing.T) {
	t.Parallel()
	test := newTest(t, "requeues-after-the-marker")
	probeLedger(test)
	test.Setup.Choice.Dry = true
	expect(t, test, safe)
}
