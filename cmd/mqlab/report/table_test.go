package report

import (
	"slices"
	"testing"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/labs/evidence"
)

func TestAdviceIsGivenOnce(t *testing.T) {
	t.Parallel()
	var d Document
	for _, advice := range []string{"use an outbox", "reconnect", "turn confirms on; use an outbox", "reconnect", ""} {
		finding := &evidence.Finding{Outcome: evidence.Lost, Advice: advice}
		d.Runs = append(d.Runs, Run{Report: &assert.Report{Finding: finding}})
	}
	want := []string{"To fix: reconnect.", "To fix: turn confirms on; use an outbox."}
	if got := d.Advice(); !slices.Equal(got, want) {
		t.Errorf("the advice is %q, want %q", got, want)
	}
}
