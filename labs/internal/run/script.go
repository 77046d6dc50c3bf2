package run

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/compare"
	"github.com/mqlab/mqlab/labs/internal/run/wait"
	"github.com/mqlab/mqlab/labs/probe"
)

// Script describes a run without a fault, in which the program gets one message at a time.
type Script struct {
	Steps  []Step
	Length time.Duration // the least time that skips, if that is more than the horizon
	Pace   wait.Pace
	// Batched sends several messages at once to save time. It takes a second such run, in another order, to
	// establish a difference.
	Batched bool
	// Watched adds a look before each change for the first message, and one after the last message.
	Watched bool
	// SeedsFirst runs all seeds before the first message, as a batch does.
	SeedsFirst bool
	// Restarted stops and starts the program after the last message.
	Restarted bool
	// Varied changes what a fault may harmlessly change: the time, the number of starts, the sequences and Counters.
	Varied   bool
	Counters []compare.Counter
}

// Step is a message of a script.
type Step struct {
	Number   string
	Lane     int
	At       time.Duration // the skipped time before it
	SeedOnly bool
}

// variedBy changes both the minute and the second, and is too short to outdate copied data.
const variedBy = 71 * time.Second

// Delay returns how long after the snapshot a script must begin. A skip right after the restore would fire the timeouts
// of a server that is still starting.
func (s Script) Delay(k Knowledge) time.Duration {
	if s.Varied && k.Profile.Clock.Skips {
		return variedBy
	}
	return 0
}

// Play is the task for a script.
func (s Script) Play(ctx context.Context, r *Run) error {
	if s.Varied {
		if err := r.vary(ctx, s.Counters); err != nil {
			return err
		}
	}
	if err := r.start(ctx); err != nil {
		return err
	}
	if s.Varied {
		if err := r.restart(ctx); err != nil {
			return err
		}
	}
	if err := s.send(ctx, r); err != nil {
		return err
	}
	if err := r.skipTo(ctx, s.Length-r.horizon()); err != nil {
		return err
	}
	if err := r.conclude(ctx, s.Restarted); err != nil || r.result.Outcome != nil {
		return err
	}
	return UnsteadyError{}
}

func (s Script) send(ctx context.Context, r *Run) error {
	size := 1
	if s.Batched && !r.Profile.Source.Requests {
		size = timing.Several
	}
	if s.SeedsFirst {
		if err := r.seedAll(ctx, s.Steps); err != nil {
			return err
		}
		s.Steps = slices.DeleteFunc(slices.Clone(s.Steps), func(step Step) bool { return step.SeedOnly })
	}
	r.watch.follow(s.Watched)
	for steps := range slices.Chunk(s.Steps, size) {
		if err := r.play(ctx, steps, s.window(r.Profile)); err != nil {
			return err
		}
		r.result.Looks = append(r.result.Looks, r.watch.follow(false)...)
	}
	if !s.Watched {
		return nil
	}
	atRest, err := r.changes(ctx)
	r.result.Looks = append(r.result.Looks, &atRest.Outcome)
	return err
}

func (r *Run) seedAll(ctx context.Context, steps []Step) error {
	for _, step := range steps {
		if err := r.send(ctx, Step{Number: step.Number, SeedOnly: true}); err != nil {
			return err
		}
	}
	r.Feeder.SkipSeeds()
	return nil
}

// window returns the wait after each message or batch. The late work of a batch may overlap with the next one.
func (s Script) window(p *history.Profile) timing.Window {
	w := timing.Armed(p)
	if s.Batched && p.Source.Subscribes() {
		w = timing.Window{}
	}
	w.Hasty = true
	return w
}

// play sends some messages, and waits for the program.
func (r *Run) play(ctx context.Context, steps []Step, w timing.Window) error {
	t := r.faultless()
	before := len(t.Messages)
	for _, step := range steps {
		if err := cmp.Or(r.skipTo(ctx, step.At), r.send(ctx, step)); err != nil {
			return err
		}
	}
	return r.await(ctx, w, &ledger.Trial{Messages: t.Messages[before:]})
}

func (r *Run) send(ctx context.Context, step Step) (err error) {
	r.next, err = strconv.ParseInt(step.Number, 10, 64)
	switch {
	case err != nil:
		return err
	case step.SeedOnly:
		return probe.Write(ctx, r.Scenario.Generate("", r.next).Seed)
	case r.Profile.Source.Requests:
		return r.Feeder.SendBatch(ctx, r.faultless(), 1)
	}
	return r.Feeder.Send(ctx, r.faultless(), step.Lane)
}

func (r *Run) await(ctx context.Context, w timing.Window, trials ...*ledger.Trial) error {
	stall, err := r.Feeder.Await(ctx, w, trials...)
	if stall != nil {
		return UnsteadyError{CrashLoop: stall.CrashLoop}
	}
	return err
}

// horizon returns the time that skips at the end of every run.
func (r *Run) horizon() time.Duration {
	if r.Profile.Source.Jobs {
		return r.Profile.Clock.Wait
	}
	return r.Clock.Horizon()
}

func (r *Run) skipTo(ctx context.Context, skipped time.Duration) (err error) {
	if left := skipped - r.skipped(); left > 0 {
		defer r.Clock.ShortenPolls()()
		defer r.Waiter.SetPace(r.result.Pace)()
		_, err = r.Waiter.Settle(ctx, wait.Settling{Length: left})
	}
	return err
}

func (r *Run) restart(ctx context.Context) error {
	if err := r.skipTo(ctx, min(r.ahead, variedBy)); err != nil { // a timer then fires more often
		return err
	}
	if err := r.Waiter.Retire(ctx); err != nil {
		return err
	}
	return r.await(ctx, timing.Window{Hasty: true})
}

func (r *Run) vary(ctx context.Context, counters []compare.Counter) (err error) {
	// Each sequence moves by another amount, by which its IDs are then recognized.
	v, step := &r.result.Variation, int64(100)
	next := func() int64 {
		step++
		return step
	}
	v.Sequences, err = r.box.AdvanceSequences(ctx, next)
	for _, c := range counters {
		c.By = next()
		v.Counters = append(v.Counters, c)
		err = cmp.Or(err, r.box.AdvanceCounter(ctx, c.Store, c.Database, c.Key, c.By))
	}
	return err
}
