package run

import (
	"cmp"
	"context"
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/run/wait"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// The runs of this file get to know the program, so they follow no script.

// FirstStart lets the program do its start-up work, such as a migration, and stops it.
func FirstStart(ctx context.Context, w World, k Knowledge) (learned Knowledge, r Recording, err error) {
	r, err = perform(ctx, w, k, Sending(), &learned, func(r *running, ctx context.Context) error {
		if err := r.Supervisor.FirstStart(ctx, r.Waiter.Patience); err != nil {
			return err
		}
		r.Waiter.Quiet(ctx, timing.ShortPatience(r.Profile), timing.FirstQuiet)
		return r.Waiter.Retire(ctx)
	})
	return learned, r, err
}

// Survey learns the program's pace, its timers and its events. It also learns a footprint, which only tells the waits
// whether a message seems to be done.
func Survey(ctx context.Context, w World, k Knowledge) (learned Knowledge, r Recording, err error) {
	r, err = perform(ctx, w, k, Sending(), &learned, (*running).survey)
	return learned, r, err
}

func (r *running) survey(ctx context.Context) error {
	r.watch.begin()
	steps := []func(context.Context) error{
		r.Profiler.Run, r.learnFootprint, r.checkProbes, r.requireValidMessage, r.Profiler.LearnEvents, r.shortenPolls, r.startAgain,
	}
	if r.Scenario.Supply() > 0 {
		steps = []func(context.Context) error{r.shortenPolls, r.Profiler.RunSingle, r.checkProbes}
	}
	for _, step := range steps {
		if err := cmp.Or(step(ctx), r.requirePrivateQueue()); err != nil || r.faultless().Stall != nil {
			return err
		}
	}
	if len(r.Probes) == 0 {
		if err := r.Profiler.RequireFinishedAttempt(); err != nil {
			return err
		}
	}
	return r.Waiter.LearnLongestSkip(ctx)
}

// requirePrivateQueue refuses a job queue that no run could restore, and whose leases no skipped time would end.
func (r *running) requirePrivateQueue() error {
	if server := r.Profile.Jobs.Server; server != "" && r.isReached(server) {
		return history.Obstaclef("the job queue is on %s, a server of --reach; %s", server, scenario.PrivateQueueAdvice)
	}
	return nil
}

// shortenPolls lasts for the rest of the run.
func (r *running) shortenPolls(context.Context) error {
	r.Clock.ShortenPolls()
	return nil
}

// checkProbes finds the probes that show the work only while the program is down, or after its next start.
func (r *running) checkProbes(ctx context.Context) error {
	if r.Prober.Err() != nil {
		if err := r.Prober.LookStopped(ctx); err != nil {
			return err
		}
	}
	if r.Prober.Done(r.faultless()) {
		return nil
	}
	_, err := r.Injector.LastLook(ctx, r.faultless())
	r.Profile.Guesses.Deferred = r.Prober.Done(r.faultless())
	return err
}

// Measure records the lines from which the faults are planned, in the state in which a fault meets the program. Its
// batch is also the experiment with several messages at once.
func Measure(ctx context.Context, w World, k Knowledge, pace wait.Pace) (learned Knowledge, r Recording, err error) {
	s := Sending()
	s.Pace = pace
	r, err = perform(ctx, w, k, s, &learned, func(r *running, ctx context.Context) error {
		r.measures = true
		if err := r.warmUp(ctx); err != nil {
			return err
		}
		first := plan.Seamless(r.Profiler.LineFrom(0))
		if err := r.Profiler.ObserveFresh(ctx); err != nil {
			return err
		}
		if r.Scenario.Supply() != 1 {
			r.Profile.First = withoutGreetings(r.Profiler.Attributed(first), r.Profile.One)
		}
		r.Injector.End(r.faultless())
		err := r.conclude(ctx, false)
		r.recording.Searched = r.Searched()
		return err
	})
	return learned, r, err
}

// withoutGreetings marks the pushes in the line of a first message as background, if they name no message and no later message
// has any. A program makes them when its own client connects.
func withoutGreetings(first, later moment.Line) moment.Line {
	isPush := func(m moment.Moment) bool { return m.Verb == moment.Push && !m.Background }
	if slices.ContainsFunc(later, isPush) {
		return first
	}
	for i, m := range first {
		first[i].Background = m.Background || isPush(m) && m.About == nil
	}
	return first
}

// warmUp brings the program into the state in which a fault meets it.
func (r *running) warmUp(ctx context.Context) error {
	if err := r.start(ctx); err != nil {
		return err
	}
	return r.leadIn(ctx, leadIn(r.known, r.Scenario.Supply()))
}

// Sample records the line of enough messages to show rare work, in Recording.Searched.
func Sample(ctx context.Context, w World, k Knowledge, size int) (Recording, error) {
	return perform(ctx, w, k, Sending(), nil, func(r *running, ctx context.Context) (err error) {
		if err := r.warmUp(ctx); err != nil {
			return err
		}
		r.recording.Searched.Sample, err = r.Profiler.LargeSample(ctx, size)
		return err
	})
}

// Lines is what FindLines has found so far.
type Lines struct {
	Sites, FirstSites []history.Site
	Libraries         []string
	WhyNone           string
	Samples           []moment.Line
}

// FindLines looks for the source lines of a message's path, and adds its result to that of earlier calls.
func FindLines(ctx context.Context, w World, k Knowledge, found *Lines) (Recording, error) {
	return perform(ctx, w, k, Sending(), nil, func(r *running, ctx context.Context) error {
		if err := r.start(ctx); err != nil {
			return err
		}
		r.Lines.Samples = found.Samples
		found.Sites, found.WhyNone = r.Lines.Find(ctx, r.Profile.One)
		found.Samples, found.Libraries, found.FirstSites = r.Lines.Samples, r.Lines.Libraries, r.Lines.OfFirstMessage(ctx)
		return nil
	})
}
