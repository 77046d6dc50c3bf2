package judge

import (
	"testing"

	"github.com/mqlab/mqlab/servicetest/compare"
	"github.com/mqlab/mqlab/servicetest/run"
)

// A budget can end a run before its first message, and leave the time for a look.
func TestAnEpisodeWithoutMessagesIsNotCleared(t *testing.T) {
	empty := run.Recording{Script: run.Sending(), Looks: []run.Look{{}}}
	if found, equal := new(Judge).Clear([]run.Recording{empty}, Prefixes{new(compare.Changes)}); found != nil || equal {
		t.Errorf("got %v, %t; want neither a finding nor equal stores", found, equal)
	}
}
