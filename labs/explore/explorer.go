package explore

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/history"
)

// explorer decides which fault comes next.
type explorer struct {
	*shared
	supervisor     *supervisor
	injector       *injector
	profiler       *profiler
	surveyor       *surveyor
	setup          history.Setup
	faults         []labs.Injection // of the scenario
	failed         []string         // see Engine
	budget         budget
	horizon        history.Horizon  // of the latest look at all trials
	basic, further []plan.Fault     // planned from the baseline run
	ahead          map[string]tried // the faults that have run before their turn, by name
	done, planned  int              // count the faults, for the progress
	confirmed      bool             // a last look has confirmed a failure, and the user wants no further fault
	poisoned       bool             // a malformed message has left the program stuck
}

// run performs the test and returns the history on which the verdict rests.
func (x *explorer) run(ctx context.Context) (*history.History, error) {
	recorder := x.injector.recorder
	if err := x.prepare(ctx); err != nil {
		return nil, err
	}
	if err := x.baseline(ctx); err != nil {
		return nil, err
	}
	if h := recorder.history(); x.setup.Choice.Dry || recorder.judge(h)[0].Outcome != evidence.Once {
		return h, nil
	}
	if err := x.profiler.learnEvents(ctx); err != nil {
		return nil, err
	}
	if err := x.surveyor.startAgain(ctx); err != nil {
		return nil, err
	}
	return x.test(ctx)
}

// baseline does the baseline run.
func (x *explorer) baseline(ctx context.Context) error {
	p := x.profiler
	err := p.baseline(ctx)
	if err == nil && p.trial.Stall == nil && !x.setup.Scout {
		if err = x.surveyor.learn(ctx); errors.Is(err, errRequest) {
			return p.withLastError(ctx, err)
		}
	}
	if err != nil || p.trial.Stall != nil {
		return err
	}
	defer x.injector.end(p.trial)
	x.budget.look = x.profile.Startup + x.since(x.lastSent(p.trial)) // the program has settled since
	if err := p.lookAgain(ctx); err != nil {
		return err
	}
	return x.injector.books.open(ctx)
}

// lastSent returns when the sender has last acted in a trial.
func (x *explorer) lastSent(t *ledger.Trial) time.Time {
	return ledger.Read(x.ledger, func(*ledger.Records) time.Time {
		for _, m := range slices.Backward(t.Timeline.Moments) {
			if m.Instance == 0 {
				return m.Time
			}
		}
		return t.Span.Began
	})
}

// test injects the faults and takes the last look.
func (x *explorer) test(ctx context.Context) (*history.History, error) {
	faults := x.explore
	if x.setup.Replay {
		x.planned = len(x.faults)
		faults = func(ctx context.Context) error { return x.injectAll(ctx, plan.Of(x.faults)) }
	}
	if err := faults(ctx); err != nil {
		return nil, err
	}
	if !x.confirmed {
		if err := x.lookAtAll(ctx); err != nil {
			return nil, err
		}
	}
	x.course.Looked = len(x.trials())
	if err := x.vetConditions(ctx); err != nil {
		return nil, err
	}
	if err := cmp.Or(x.malformed(ctx), ctx.Err()); err != nil {
		return nil, err
	}
	x.course.Stage, x.course.Horizon, x.course.Waited = history.Complete, x.horizon, x.horizon.Reached
	h := x.injector.recorder.history()
	hurried := x.setup.Choice.FailFast || !x.budget.allows(0)
	if x.setup.Replay || hurried || x.course.Stuck { // a stuck program has shown its failure at every start
		return h, nil
	}
	var err error
	h.Reproduction, err = x.reproduce(ctx, h)
	return h, err
}

// lookAtAll takes a last look at all trials so far.
func (x *explorer) lookAtAll(ctx context.Context) (err error) {
	if err = x.surveyor.checkDrift(ctx); err == nil {
		x.horizon, err = x.injector.lastLook(ctx, x.trials())
	}
	return cmp.Or(ctx.Err(), err)
}

// failFast takes a last look as soon as a fault seems to have failed. A missing message may only be late.
func (x *explorer) failFast(ctx context.Context) error {
	if !x.setup.Choice.FailFast || !x.injector.prober.current() && !x.course.Stuck || !x.fails() {
		return nil
	}
	err := x.lookAtAll(ctx)
	x.confirmed = err == nil && x.fails()
	return err
}

// fails reports whether the test would fail if it ended now.
func (x *explorer) fails() bool {
	h := x.injector.recorder.history()
	h.Course.Stage = history.Complete
	return slices.ContainsFunc(x.injector.recorder.judge(h), func(f evidence.Finding) bool { return f.Fails() })
}

// prepare does everything that must precede the program's first start.
func (x *explorer) prepare(ctx context.Context) error {
	if err := x.supervisor.connect(ctx); err != nil {
		return err
	}
	return x.injector.backlog.check(ctx)
}

func (s *shared) trials() []*ledger.Trial {
	return ledger.Read(s.ledger, func(r *ledger.Records) []*ledger.Trial { return r.Trials })
}
