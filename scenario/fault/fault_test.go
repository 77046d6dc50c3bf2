package fault

import (
	"slices"
	"testing"
)

func TestEveryKindIsComplete(t *testing.T) {
	for _, k := range Kinds() {
		if found, _ := Lookup(k.ID); found != k {
			t.Errorf("two kinds have the ID %q", k.ID)
		}
		if k.Help == "" || k.Story == "" || k.Recovery == nil || !slices.Contains(Hazards(), k.Hazard) {
			t.Errorf("the kind %q lacks its help, its story, its recovery or a known hazard", k.ID)
		}
	}
}

// Saved labs and histories hold these IDs.
func TestReleasedIDs(t *testing.T) {
	for _, id := range []ID{
		"kill", "term", "term-group", "kill-worker", "fail-write", "cut", "freeze", "twin", "restart-broker", "rewind",
	} {
		if _, known := Lookup(id); !known {
			t.Errorf("the kind %q is gone", id)
		}
	}
}
