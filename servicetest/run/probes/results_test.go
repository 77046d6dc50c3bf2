package probes

import (
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/ledger"
)

func TestRequestThatTheMocksProbeLeavesOutIsAnEffect(t *testing.T) {
	t.Parallel()
	shows := (&probeResult{probe: scenario.Probe{Kind: scenario.ProbeMock, Target: "POST /v1/charges"}}).shows
	request := func(line string) string {
		return ledger.EffectOf(moment.Moment{Verb: moment.Send, Target: "mock pay.test", Text: line}).Name
	}
	if !shows("mock pay.test", request("POST /v1/charges")) || shows("mock pay.test", request("POST /v1/texts")) {
		t.Error("the probe must show the charge, and not the text message")
	}
}
