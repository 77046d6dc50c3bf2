package experiment

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/progress"
	"github.com/mqlab/mqlab/servicetest/run"
	"github.com/mqlab/mqlab/servicetest/run/wait"
)

// This file has the runs that get to know the program, before the first fault.

// measurement is such a run, and what is known after it.
type measurement struct {
	run.Recording
	known run.Knowledge
}

// measurer is a function such as run.Survey.
type measurer func(context.Context, run.World, run.Knowledge) (run.Knowledge, run.Recording, error)

func (t *Test) learn(ctx context.Context, from measurer) (l measurement, err error) {
	l.Recording, err = t.pool.perform(ctx, task{perform: func(ctx context.Context, w run.World) (r run.Recording, err error) {
		l.known, r, err = from(ctx, w, t.known)
		return r, err
	}})
	return l, err
}

// keep makes a run the source of what later runs know.
func (t *Test) keep(l measurement, err error) error {
	if l.History != nil {
		l.History.Course.Stage = history.Baseline
		t.latest, t.known = l.Recording, l.known
	}
	return err
}

// stepsBeforeFaults counts the first start, the survey and the measurement.
const stepsBeforeFaults = 3

func (t *Test) reportStep(step int, name string) {
	t.Progress(progress.Progress{Phase: progress.Baseline, Name: name, Number: step, Planned: stepsBeforeFaults})
}

// startFirst lets the program migrate its data and fill its caches.
func (t *Test) startFirst(ctx context.Context) (err error) {
	var first measurement
	t.Sandbox.FillCaches()
	first.known, first.Recording, err = run.FirstStart(ctx, t.Sandbox, t.known)
	t.pool.count(first.Recording)
	if err != nil && first.History != nil && t.Sandbox.GiveUpCaches(first.Clues.LastWords) {
		return t.startFirst(ctx)
	}
	if err := t.keep(first, err); err != nil {
		return err
	}
	return t.Sandbox.KeepCaches(ctx, first.History.Profile.Process.Stubborn)
}

// survey takes the snapshot, and gets to know the program.
func (t *Test) survey(ctx context.Context) error {
	t.reportStep(1, "the first start")
	if err := t.startFirst(ctx); err != nil {
		return err
	}
	if err := t.pool.save(ctx); err != nil {
		return err
	}
	t.pool.resize(1, 1)
	t.started = t.known
	t.reportStep(2, "the first messages")
	if err := t.keep(t.surveyProgram(ctx)); err != nil {
		return err
	}
	m, chosen := thisMachine(), t.known.Setup.Choice.Parallel
	worlds := cmp.Or(chosen, m.carries(t.known.Loading))
	most := cmp.Or(chosen, m.holds(2*worlds))
	if why := t.whyInTurns(); why != "" && most > 1 {
		worlds, most = 1, 1
		t.Sandbox.Say("faults", "take turns, because "+why)
	}
	t.pool.resize(worlds, most)
	return t.pool.update(ctx)
}

// surveyProgram performs the survey. If the program hangs after a publish to an exchange that mqlab has created, that
// exchange may be to blame, so the survey is repeated without it. The refused events then rule out SAFE.
func (t *Test) surveyProgram(ctx context.Context) (measurement, error) {
	first, err := t.learn(ctx, run.Survey)
	if err != nil || !stalled(first.Recording) {
		return first, err
	}
	exchange := lastExchange(first.known.LastLine)
	undo := t.Withhold(exchange)
	if undo == nil {
		return first, nil
	}
	t.Sandbox.Say("exchange", "the program hangs after its publish to "+exchange+", which mqlab has created; trying without that exchange")
	if second, err := t.learn(ctx, run.Survey); err == nil && !stalled(second.Recording) {
		return second, nil
	}
	undo()
	return first, ctx.Err()
}

func stalled(r run.Recording) bool { return r.History.Trials[0].Stall != nil }

// lastExchange returns the exchange of the publish with which a line ends, or "".
func lastExchange(l moment.Line) string {
	for _, m := range slices.Backward(l) {
		if m.Verb == moment.Publish {
			exchange, _, _ := strings.Cut(m.Target, "/")
			return exchange
		}
		if m.Arrives() || m.Changes() {
			break
		}
	}
	return ""
}

// requireOneFilter makes sure that the references can be trusted. If the members of a group filter differently, any run
// may miss any message, so a fault would pass or fail by chance.
func requireOneFilter(filters []string) error {
	if len(filters) <= 1 {
		return nil
	}
	return history.Obstaclef("the members of the group subscribe with different filters (%s), so they can miss messages even without a fault; "+
		"let them all subscribe with the same tags, or give each filter its own group", strings.Join(filters, "; "))
}

// measure may take long skips, because the survey has already settled in the usual steps.
func (t *Test) measure(ctx context.Context) (l measurement, err error) {
	t.reportStep(3, "the path of a message")
	_, err = t.paces.perform(wait.Long, "", func(pace wait.Pace) (run.Recording, error) {
		l, err = t.learn(ctx, func(ctx context.Context, w run.World, k run.Knowledge) (run.Knowledge, run.Recording, error) {
			return run.Measure(ctx, w, k, pace)
		})
		return l.Recording, err
	})
	return l, err
}
