package testcmd

import (
	"testing"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/labs/evidence"
)

func TestProgressTellsARepeatedEventFromADuplicate(t *testing.T) {
	t.Parallel()
	for cause, want := range map[string]string{assert.CauseEventRepeated: "an event was repeated", "redone": "duplicated"} {
		if got := soFar(&evidence.Finding{Outcome: evidence.Duplicated, Cause: cause}); got != want {
			t.Errorf("%s: the progress is %q, want %q", cause, got, want)
		}
	}
}
