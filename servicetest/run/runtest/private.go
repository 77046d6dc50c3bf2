package runtest

import (
	"context"
	"time"

	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/progress"
	"github.com/mqlab/mqlab/servicetest/run"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Private is a run.World in which each run begins with a copy of a program's world.
type Private struct {
	Program  *World
	Scenario *scenario.Scenario
	Setup    history.Setup

	world *World
}

// Enter implements run.World.
func (p *Private) Enter(ctx context.Context, use func(context.Context, run.Environment) error) error {
	w := &World{Start: p.Program.Start, Handle: p.Program.Handle, Clock: new(Clock)}
	p.world = w
	return use(ctx, run.Environment{
		Scenario: p.Scenario, Setup: p.Setup, Source: w.Source(), SentWord: "produced", Open: w.Open, Read: w.Read,
		Clock: timing.System{}, Time: w.Clock, Progress: func(progress.Progress) {}, Shared: new(run.Shared),
	})
}

// Changes lists all rows, each as a file of its table.
func (p *Private) Changes(context.Context) (d store.Difference, _ error) {
	p.world.Locked(func() {
		for name, lines := range p.world.Tables {
			t := store.Table{Kind: scenario.ProbeFile, Name: name}
			for _, line := range lines {
				t.Rows = append(t.Rows, store.Row{Values: map[string]string{"line": line}})
			}
			d.Add("", store.Table{}, t)
		}
	})
	return d, nil
}

// Ahead implements run.World.
func (p *Private) Ahead() time.Duration { return p.world.Clock.Ahead() }

// Lists implements run.World.
func (*Private) Lists(string) bool { return true }

// Holds implements run.World.
func (*Private) Holds(string) (inside, copied bool) { return true, false }

// AdvanceSequences implements run.World.
func (*Private) AdvanceSequences(context.Context, func() int64) ([]int64, error) { return nil, nil }

// AdvanceCounter implements run.World.
func (*Private) AdvanceCounter(context.Context, string, string, string, int64) error { return nil }

// HoldRows locks nothing.
func (*Private) HoldRows(_ context.Context, _, _ string, _ []string, during func() error) error {
	return during()
}
