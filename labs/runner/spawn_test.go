package runner

import (
	"slices"
	"testing"
)

const twoSteps = "  - {name: setup}\n  - {name: producer}\n"

func TestProcessStartsEarlyButWorksInTurn(t *testing.T) {
	t.Parallel()
	st := scene{steps: twoSteps, acts: map[string][]string{
		"setup":    {"await spawned-producer", "tell late"},
		"producer": {"require late", "log done"}}}.play(t)
	want := []string{"start setup", "exit setup 0", "start producer", "line producer done", "exit producer 0"}
	if got := st.order("start", "line", "exit"); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestProcessWithoutATurnLeavesNothing(t *testing.T) {
	t.Parallel()
	st := scene{steps: twoSteps, acts: map[string][]string{"setup": {"await spawned-producer", "exit 1"}}}.play(t)
	if lives(told(st.world, "spawned-producer")) || exists(st.world+"/pid-producer") {
		t.Error("the producer still runs, or has passed the gate")
	}
	if logs := globFiles(t, st.ev.Dir(), "producer.*"); len(logs) > 0 || st.ev.Record.Left != "" {
		t.Errorf("logs %q, left behind %q", logs, st.ev.Record.Left)
	}
}
