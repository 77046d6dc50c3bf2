package explore

import (
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/experiment"
	"github.com/mqlab/mqlab/labs/internal/inplace/state"
	"github.com/mqlab/mqlab/labs/internal/run"
	"github.com/mqlab/mqlab/labs/internal/sandbox"
	"github.com/mqlab/mqlab/labs/probe"
)

// privateWorld is the experiment.Sandbox of a real program.
type privateWorld struct {
	*sandbox.Sandbox
	test       Test
	began      time.Time
	shared     *run.Shared
	newNumbers func(count int64) (int64, error) // nil if all runs send the same numbers
}

func (w *privateWorld) Enter(ctx context.Context, use func(context.Context, run.Environment) error) error {
	t := w.test
	if w.Brokers != nil {
		t.Broker, t.Protocol = w.Broker()
	}
	t.Progress = func(p Progress) {
		if p.Phase == Warning || p.Phase == Waiting {
			w.test.Progress(p)
		}
	}
	sc, around := t.inside(w.Sandbox, w.began)
	compareFirst(sc.Test)
	ctx, leave := w.Context(probe.NotingReads(ctx, w.shared.Probed.Add))
	defer leave()
	return around.serve(ctx, func(ctx context.Context) error {
		env := t.engine(sc, around, sc.Test.Command, w.newNumbers).environment()
		env.Shared = w.shared
		return use(ctx, env)
	})
}

// compareFirst makes the comparison with a reference the first probe. The user's probes count on top of it.
func compareFirst(test *labs.Test) {
	const comparison = string(labs.ProbeState)
	others := slices.Concat([]string{test.Probe}, test.MoreProbes)
	test.Probe, test.MoreProbes = comparison, slices.DeleteFunc(others, func(text string) bool { return text == comparison })
}

func (*privateWorld) Footprint(p *run.Parts) run.Footprint { return state.New(p) }

func (w *privateWorld) Ahead() time.Duration { return w.Clock().Ahead() }

func (w *privateWorld) Save(ctx context.Context) (experiment.Snapshot, error) {
	saved, err := w.Sandbox.Save(ctx)
	if err != nil {
		return nil, err
	}
	return saved, nil
}

func (w *privateWorld) Restore(ctx context.Context, from experiment.Snapshot, later time.Duration) error {
	return w.Sandbox.Restore(ctx, from.(*sandbox.Snapshot).Later(later))
}

func (w *privateWorld) Clone(ctx context.Context, from experiment.Snapshot, later time.Duration) (experiment.Sandbox, error) {
	box, err := from.(*sandbox.Snapshot).Later(later).Open(ctx, w.Config)
	if err != nil {
		return nil, err
	}
	clone := *w
	clone.Sandbox = box
	return &clone, nil
}

func (w *privateWorld) FillCaches()                        { w.Caches.Fill() }
func (w *privateWorld) GiveUpCaches(lastWords string) bool { return w.Caches.GiveUp(lastWords) }
func (w *privateWorld) MovePorts(move bool)                { w.MovesPorts = move }

// Refusals rules out SAFE for a program that was kept from a part of its work, or whose timers may not have fired.
func (w *privateWorld) Refusals() (gaps []history.Gap) {
	for _, place := range w.Refused() {
		gaps = append(gaps, history.Gap{Place: place, Why: "the sandbox has refused it"})
	}
	if err := w.Immovable(); err != nil && !w.Test.RealTime {
		gaps = append(gaps, history.Gap{Place: history.LateWork, Why: "the program's clock cannot be moved: " + err.Error()})
	}
	return gaps
}
