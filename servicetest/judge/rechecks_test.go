package judge

import (
	"testing"

	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/compare"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/run"
)

// An empty look would equal the reference of a program that only removes a key.
func TestAFailedInterimLookClearsNothing(t *testing.T) {
	j := &Judge{overwritten: compare.Overwritten{{Name: "cache"}}}
	script := run.Script{Episodes: []run.Episode{{Fault: &plan.Fault{Injection: scenario.Injection{Meanwhile: 1}}}}}
	got := run.Recording{Script: script, Looks: []run.Look{{}}, Interim: &run.InterimLook{Failed: true}}
	scripts, err := j.Rechecks(script, got, nil)
	if err != nil || len(scripts) != 1 {
		t.Fatalf("got the scripts %+v, and the error %v", scripts, err)
	}
	if again := scripts[0]; !again.NoFollowUp || again.Episodes[0].Fault.Meanwhile != 0 {
		t.Errorf("the script still has a later message: %+v", again)
	}
}
