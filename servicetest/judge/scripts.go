package judge

import (
	"slices"
	"time"

	"github.com/mqlab/mqlab/servicetest/run"
	"github.com/mqlab/mqlab/servicetest/run/wait"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// A reference is the script of an experiment without its fault. This file has the forms that it can take.

// asSent returns the simplest script with the messages of a run, which most experiments share.
func asSent(got run.Recording, pace wait.Pace) run.Script {
	s := got.WithoutFaults().EditMessages(func(m *run.Message) { *m = run.Message{Number: m.Number} })
	s.Pace, s.Batched = pace, len(got.Sent) > timing.TwinMessages+timing.Several
	return s
}

// inOrder returns a script with the partitions, the long pauses and the pace of a run, so that a clean-up or the end of
// a day meets the same rows. usual is the time that skips without a fault.
func inOrder(got run.Recording, order []string, usual time.Duration) run.Script {
	const precision = 30 * time.Second // lets experiments share a script
	s := got.WithoutFaults().EditMessages(func(m *run.Message) { m.At = m.At.Truncate(precision) })
	for _, e := range s.Episodes {
		slices.SortStableFunc(e.Messages, func(a, b run.Message) int { return slices.Index(order, a.Number) - slices.Index(order, b.Number) })
	}
	if got.Skipped > usual+precision {
		s.Episodes[len(s.Episodes)-1].Length = got.Skipped.Round(precision)
	}
	return s
}

func observedOrder(got run.Recording) (numbers []string) {
	for _, m := range slices.SortedStableFunc(slices.Values(got.Sent), func(a, b run.Sent) int { return a.Worked.Compare(b.Worked) }) {
		numbers = append(numbers, m.Number)
	}
	return numbers
}

// without leaves some messages out. Their seeds stay.
func without(s run.Script, numbers []string) run.Script {
	return s.EditMessages(func(m *run.Message) { m.SeedOnly = m.SeedOnly || slices.Contains(numbers, m.Number) })
}
