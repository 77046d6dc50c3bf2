package experiment

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/compare"
	"github.com/mqlab/mqlab/labs/internal/run"
	"github.com/mqlab/mqlab/labs/internal/run/wait"
)

// references performs the runs without a fault. Many experiments send the same messages, so each script runs once.
type references struct {
	pool   *pool
	paces  *paces
	known  run.Knowledge
	played sync.Map // a function for the result of each script

	begun, ended atomic.Int32
	report       func() // is called whenever a reference begins or ends

	// These are set by learn.
	noise    compare.Noise
	counters []compare.Counter
	base     *run.Result
	varied   *run.Result // has the same messages
	idle     *run.Result // without any message
	work     []string    // the places that a message changes
}

func (r *references) play(ctx context.Context, s run.Script) (*run.Result, error) {
	if r.known.Engine.Scenario.Seed == "" {
		s.Steps = slices.DeleteFunc(slices.Clone(s.Steps), func(step run.Step) bool { return step.SeedOnly })
	}
	once, _ := r.played.LoadOrStore(fmt.Sprint(s), sync.OnceValues(func() (*run.Result, error) {
		r.begun.Add(1)
		r.report()
		defer r.end()
		known := r.known
		known.Pace = s.Pace
		result, err := r.paces.perform(known, "", func(k run.Knowledge) (*run.Result, error) {
			return r.pool.performFrom(ctx, r.pool.snapshot.Later(s.Delay(k)), k, s.Play)
		})
		if result != nil {
			result.Engine = nil // it holds the content of the stores
		}
		return result, err
	}))
	return once.(func() (*run.Result, error))()
}

func (r *references) end() {
	r.ended.Add(1)
	r.report()
}

// baseScript has three messages, which show what all messages share. On a topic, they leave different offsets.
func (r *references) baseScript() (s run.Script) {
	const messages = 3
	for i := range min(messages, cmp.Or(r.known.Engine.Scenario.Supply(), messages)) {
		s.Steps = append(s.Steps, run.Step{Number: fmt.Sprint(r.known.First + int64(i)), Lane: i / 2})
	}
	return s
}

// learn finds out what differs without any fault, and what a message changes.
func (r *references) learn(ctx context.Context) error {
	var idle, idleVaried, varied, quick, seeded, seededVaried *run.Result
	script := r.baseScript()
	err := together(
		func() (err error) {
			idleVaried, err = r.play(ctx, run.Script{Varied: true})
			idle = idleVaried
			if err == nil && len(idle.Outcome.Tables) > 0 {
				idle, err = r.play(ctx, run.Script{})
			}
			return err
		},
		func() (err error) {
			r.base, err = r.watch(ctx)
			return err
		},
		func() (err error) {
			varied, err = r.vary(ctx, script)
			return err
		},
		func() (err error) {
			if r.paces.quickest(r.known, "") == wait.Long {
				quick, err = r.play(ctx, run.Script{Steps: script.Steps, Pace: wait.Long})
			}
			return err
		},
		func() (err error) {
			seeded, err = r.seeds(ctx, script)
			return err
		},
		func() (err error) {
			seededVaried, err = r.seeds(ctx, run.Script{Steps: script.Steps, Varied: true})
			return err
		})
	if err == nil {
		varied, err = r.varyCounters(ctx, script, varied)
	}
	if err != nil {
		return err
	}
	e := r.known.Engine
	exempt := func(p compare.Place, column string) bool {
		return e.Scenario.Test.Exempts(strings.TrimPrefix(p.Name, history.EventsTo) + "." + column)
	}
	r.noise = compare.Noise{Exempt: exempt, Hide: e.Hide.Value, Message: e.Scenario.Templates()}.
		LearnBackground(idle.Outcome, idleVaried.Outcome).
		LearnPath(r.base.Looks, r.base.Outcome).
		Learn(r.base.Outcome, varied.Outcome, varied.Variation)
	if seeded != nil { // a message may remove the rows that have generated IDs
		r.noise = r.noise.Learn(seeded.Outcome, seededVaried.Outcome, seededVaried.Variation)
	}
	if quick != nil && len(r.noise.Compare(r.base.Outcome, quick.Outcome, nil)) > 0 { // some work needs more ticks
		r.paces.noteStirred("")
	}
	r.idle, r.varied = idle, varied
	r.work = r.noise.Work(r.base.Outcome, cmp.Or(seeded, idle).Outcome)
	return nil
}

// watch returns the reference that looks at the stores before each change.
func (r *references) watch(ctx context.Context) (*run.Result, error) {
	return r.play(ctx, run.Script{Steps: r.baseScript().Steps, Watched: true})
}

func (r *references) vary(ctx context.Context, s run.Script) (*run.Result, error) {
	s.Varied, s.Counters = true, r.counters
	return r.play(ctx, s)
}

// varyCounters moves the counters that may supply IDs, and keeps those for which that has turned out to be so.
func (r *references) varyCounters(ctx context.Context, s run.Script, varied *run.Result) (*run.Result, error) {
	r.counters = compare.Counters(r.base.Outcome)
	if r.counters == nil {
		return varied, nil
	}
	varied, err := r.vary(ctx, s)
	if err != nil {
		return nil, err
	}
	r.counters = compare.Confirmed(r.counters, varied.Outcome)
	return r.vary(ctx, s)
}

// seeds returns the run with the seeds of a script and without its messages, or nil if the test has no seed.
func (r *references) seeds(ctx context.Context, s run.Script) (result *run.Result, err error) {
	if r.known.Engine.Scenario.Seed == "" {
		return result, nil
	}
	seeds := run.Script{Varied: s.Varied}
	for _, step := range s.Steps {
		seeds.Steps = append(seeds.Steps, run.Step{Number: step.Number, SeedOnly: true})
	}
	return r.play(ctx, seeds)
}

// erasedByRestart names the places that lose the work of earlier messages when the program is merely restarted.
func (r *references) erasedByRestart(ctx context.Context) (places []string) {
	restarted, err := r.play(ctx, run.Script{Steps: r.baseScript().Steps, Restarted: true})
	if err != nil {
		return nil
	}
	for _, d := range r.noise.Compare(r.base.Outcome, restarted.Outcome, nil) {
		if d.Weight == compare.Harmful && !d.Surplus {
			places = append(places, d.Place)
		}
	}
	return union(places, nil)
}

// together calls some functions at once, and returns the first error.
func together(calls ...func() error) error {
	var running sync.WaitGroup
	errs := make([]error, len(calls))
	for i, call := range calls {
		running.Go(func() { errs[i] = call() })
	}
	running.Wait()
	return cmp.Or(errs...)
}
