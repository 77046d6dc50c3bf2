package runtest

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/operation"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/run"
	"github.com/mqlab/mqlab/labs/internal/run/progress"
	"github.com/mqlab/mqlab/labs/internal/store"
)

// Private is a run.World in which each run begins with a copy of a program's world.
type Private struct {
	Program  *World
	Scenario *labs.Scenario
	Setup    history.Setup
	// Times stands in for the footprint: it says how often a message seems to be done. By default it counts the message's
	// rows in the table "done".
	Times func(w *World, number string) int

	world *World
}

// Enter implements run.World.
func (p *Private) Enter(ctx context.Context, use func(context.Context, run.Environment) error) error {
	w := &World{Start: p.Program.Start, Handle: p.Program.Handle, Clock: new(Clock)}
	p.world = w
	return use(ctx, run.Environment{
		Scenario: p.Scenario, Setup: p.Setup, Source: w.Source(), SentWord: "produced", Open: w.Open, Read: w.Read,
		Clock: timing.System{}, Time: w.Clock, Progress: func(progress.Progress) {},
	})
}

// Changes lists all rows, each as a file of its table.
func (p *Private) Changes(context.Context) (d store.Difference, _ error) {
	p.world.Locked(func() {
		for name, lines := range p.world.Tables {
			t := store.Table{Kind: labs.ProbeFile, Name: name}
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

// AdvanceSequences implements run.World.
func (*Private) AdvanceSequences(context.Context, func() int64) ([]int64, error) { return nil, nil }

// AdvanceCounter implements run.World.
func (*Private) AdvanceCounter(context.Context, string, string, string, int64) error { return nil }

// Footprint implements run.World.
func (p *Private) Footprint(*run.Parts) run.Footprint {
	f := &footprint{world: p.world, times: p.Times, stores: store.New(store.Config{})}
	if f.times == nil {
		f.times = timesDone
	}
	return f
}

func timesDone(w *World, number string) int {
	return len(slices.DeleteFunc(w.Rows("done"), func(row string) bool { return !strings.Contains(row, number) }))
}

// footprint knows its rule from the start, and learns nothing.
type footprint struct {
	world  *World
	times  func(w *World, number string) int
	stores *store.Stores
}

func (f *footprint) Times(r *ledger.Records) history.Counts {
	counts := history.Counts{}
	for _, m := range ledger.MessagesOf(r.Trials) {
		if n := f.times(f.world, m.Number); n > 0 {
			counts[m.Number] = n
		}
	}
	return counts
}

func (f *footprint) Stores() *store.Stores { return f.stores }

func (*footprint) FollowFirst(_ context.Context, send func() string) { send() }

func (*footprint) Expect(string)                                                            {}
func (*footprint) HasRows() bool                                                            { return true }
func (*footprint) Refresh(context.Context)                                                  {}
func (*footprint) Begun() history.Counts                                                    { return history.Counts{} }
func (*footprint) InTransit(context.Context, *ledger.Message) bool                          { return false }
func (*footprint) KeepsAside(*ledger.Message) bool                                          { return false }
func (*footprint) NoteStage(*ledger.Message)                                                {}
func (*footprint) MarkHalfway(*ledger.Records)                                              {}
func (*footprint) AwaitsRealTime(context.Context, []*ledger.Trial, bool) bool               { return false }
func (*footprint) WorksOn(string) bool                                                      { return false }
func (*footprint) Reading() time.Duration                                                   { return 0 }
func (*footprint) Note(context.Context, moment.Moment, []byte, []operation.Operation, bool) {}
func (*footprint) Watch(context.Context) error                                              { return nil }
func (*footprint) StartAgain(context.Context) error                                         { return nil }
func (*footprint) Confirm(context.Context, *ledger.Message) bool                            { return true }
func (*footprint) Save() ([]byte, error)                                                    { return nil, nil }
func (*footprint) Load([]byte) error                                                        { return nil }
