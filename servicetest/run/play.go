package run

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/servicetest/compare"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/inject"
	"github.com/mqlab/mqlab/servicetest/run/wait"
	"github.com/mqlab/mqlab/servicetest/sources"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Run plays a script in a world as it is. After an obstacle or an interruption, it returns both the error and the
// recording so far.
func Run(ctx context.Context, w World, k Knowledge, s Script) (Recording, error) {
	return perform(ctx, w, k, s, nil, (*running).play)
}

func (r *running) play(ctx context.Context) error {
	s := r.recording.Script
	if err := r.open(ctx, s); err != nil {
		return err
	}
	for _, e := range s.Episodes {
		play := r.playMessages
		if e.Fault != nil {
			play = r.playFault
		}
		if err := play(ctx, e); err != nil {
			return err
		}
	}
	return nil
}

// open starts the program as a script needs it.
func (r *running) open(ctx context.Context, s Script) error {
	if f := s.Episodes[0].Fault; f != nil {
		r.Injector.Relay(*f)
	}
	if !s.Varied {
		return r.start(ctx)
	}
	vary := func(ctx context.Context) error { return r.vary(ctx, s.Counters) }
	steps := []func(context.Context) error{vary, r.start, r.restart}
	if r.known.Erased != nil { // a start that drops the tables resets their sequences too
		steps = []func(context.Context) error{r.start, r.restart, vary}
	}
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

// playFault takes the program through the fault of an episode.
func (r *running) playFault(ctx context.Context, e Episode) error {
	if err := r.leadIn(ctx, e.Messages); err != nil {
		return err
	}
	injected, err := r.Injector.Inject(ctx, *e.Fault)
	t := injected.Trial
	if err != nil || t.NotTried != "" {
		return err
	}
	if e.Fault.Point > 0 {
		r.recording.Class, r.recording.Searched = r.Class(injected), r.Searched()
	}
	r.recording.Interim = r.interimOf(t)
	var restarted bool
	r.Ledger.With(func(*ledger.Records) {
		r.recording.Retried = t.Stall == nil && inject.RetriedThroughout(t)
		restarted = t.Timeline.Restart > 0 && !t.FaultKind().Doubles
	})
	// A start may finish what is left, or may show what the fault has damaged.
	return r.conclude(ctx, e.Restart || !restarted || t.Unfinished)
}

// leadIn lets the program finish the messages that precede a fault.
func (r *running) leadIn(ctx context.Context, messages []Message) (err error) {
	if isFirst := r.recording.Looks == nil; isFirst {
		if err := r.Invariants.Open(ctx); err != nil || messages == nil {
			return err
		}
	}
	for _, m := range messages {
		if r.next, err = strconv.ParseInt(m.Number, 10, 64); err != nil {
			return err
		}
		if err := r.Profiler.WarmUp(ctx, timing.Armed(r.Profile)); err != nil {
			return err
		}
		if stall := r.faultless().Stall; stall != nil {
			return UnsteadyError{CrashLoop: stall.CrashLoop}
		}
	}
	r.Done.Confirm(ctx, ledger.Last(r.faultless()))
	if calibrator, ok := r.Source.(sources.Calibrator); ok {
		return calibrator.Calibrate(ctx)
	}
	return nil
}

// playMessages plays an episode without a fault.
func (r *running) playMessages(ctx context.Context, e Episode) error {
	if err := r.sendAll(ctx, e.Messages); err != nil {
		return err
	}
	if err := r.skipTo(ctx, e.Length-r.horizon()); err != nil {
		return err
	}
	if err := r.conclude(ctx, e.Restart); err != nil || !r.Course.Stuck {
		return err
	}
	return UnsteadyError{}
}

func (r *running) sendAll(ctx context.Context, messages []Message) error {
	s, size := r.recording.Script, 1
	if s.Batched && !r.Profile.Source.Requests {
		size = timing.Several
	}
	if s.SeedsFirst {
		if err := r.seedAll(ctx, messages); err != nil {
			return err
		}
		messages = slices.DeleteFunc(slices.Clone(messages), func(m Message) bool { return m.SeedOnly })
	}
	if s.Watched {
		return r.sendWatched(ctx, messages)
	}
	for batch := range slices.Chunk(messages, size) {
		if err := r.sendBatch(ctx, batch, s.window(r.Profile)); err != nil {
			return err
		}
	}
	return nil
}

func (r *running) seedAll(ctx context.Context, messages []Message) error {
	for _, m := range messages {
		if err := r.send(ctx, Message{Number: m.Number, SeedOnly: true}); err != nil {
			return err
		}
	}
	r.Feeder.SkipSeeds()
	return nil
}

// sendBatch sends some messages, and waits for the program.
func (r *running) sendBatch(ctx context.Context, batch []Message, w timing.Window) error {
	t := r.faultless()
	before := len(t.Messages)
	for _, m := range batch {
		if err := cmp.Or(r.skipTo(ctx, m.At), r.send(ctx, m)); err != nil {
			return err
		}
	}
	return r.await(ctx, w, &ledger.Trial{Messages: t.Messages[before:]})
}

func (r *running) send(ctx context.Context, m Message) (err error) {
	r.Feeder.LimitParts(m.Parts)
	defer r.Feeder.LimitParts(0)
	r.next, err = strconv.ParseInt(m.Number, 10, 64)
	switch {
	case err != nil:
		return err
	case m.SeedOnly:
		return r.seed(ctx)
	case r.Profile.Source.Requests:
		return r.Feeder.SendBatch(ctx, r.faultless(), 1)
	}
	return r.Feeder.Send(ctx, r.faultless(), m.Lane)
}

// seed runs the seed of the next message.
func (r *running) seed(ctx context.Context) error {
	number, err := r.numbers.of(r.next)
	if err != nil {
		return err
	}
	return probe.Write(ctx, r.Scenario.Generate("", number).At(r.now()).Seed)
}

// conclude lets the program settle, and looks at the stores unless it is stuck.
func (r *running) conclude(ctx context.Context, restart bool) (err error) {
	defer r.watch.settle()()
	if r.Course.Stuck {
		return r.Prober.LookAtLast(ctx)
	}
	defer r.Waiter.SetPace(r.recording.Script.Pace)()
	atRest, unseen := r.look(ctx)
	settle := r.Injector.Settle
	if restart || r.Profile.Guesses.Deferred {
		settle = r.Injector.LastLook
	}
	trials := slices.Clone(ledger.Trials(r.Ledger))
	slices.Reverse(trials) // the first one gets the blame for a broken invariant
	r.Course.Horizon, err = settle(ctx, trials...)
	if err != nil || r.Course.Stuck {
		return err
	}
	look, err := r.look(ctx)
	look.Gaps = append(look.Gaps, r.unseenServers()...)
	if unseen == nil { // otherwise times are compared with the whole run
		look.NoteRest(&atRest.Changes)
	}
	r.recording.Looks = append(r.recording.Looks, look)
	return err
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

func (r *running) await(ctx context.Context, w timing.Window, trials ...*ledger.Trial) error {
	stall, err := r.Feeder.Await(ctx, w, trials...)
	if stall != nil {
		return UnsteadyError{CrashLoop: stall.CrashLoop}
	}
	return err
}

// horizon returns the time that skips at the end of every run.
func (r *running) horizon() time.Duration {
	if r.Profile.Source.Jobs {
		return r.Profile.Clock.Wait
	}
	return r.Clock.Horizon()
}

func (r *running) skipTo(ctx context.Context, skipped time.Duration) (err error) {
	if left := skipped - r.skipped(); left > 0 {
		defer r.Clock.ShortenPolls()()
		defer r.Waiter.SetPace(r.recording.Script.Pace)()
		_, err = r.Waiter.Settle(ctx, wait.Settling{Length: left})
	}
	return err
}

func (r *running) restart(ctx context.Context) error {
	if err := r.skipTo(ctx, min(r.ahead, VariedBy)); err != nil { // a timer then fires more often
		return err
	}
	if err := r.Waiter.Retire(ctx); err != nil {
		return err
	}
	return r.await(ctx, timing.Window{Hasty: true})
}

func (r *running) vary(ctx context.Context, counters []compare.Counter) (err error) {
	// Each sequence moves by another amount, by which its IDs are then recognized.
	v, step := &r.recording.Variation, int64(100)
	next := func() int64 {
		step++
		return step
	}
	v.Sequences, err = r.world.AdvanceSequences(ctx, next)
	for _, c := range counters {
		c.By = next()
		v.Counters = append(v.Counters, c)
		err = cmp.Or(err, r.world.AdvanceCounter(ctx, c.Store, c.Database, c.Key, c.By))
	}
	return err
}

func (r *running) start(ctx context.Context) error {
	usual := r.Profile.Startup
	err := r.Supervisor.FirstStart(ctx, timing.StarvedStart(r.Waiter.Patience))
	r.Profile.Startup = max(r.Profile.Startup, usual)
	if o, blocked := errors.AsType[history.Obstacle](err); blocked && r.Supervisor.Latest() != nil {
		r.recording.Unstarted = true
		if last := ledger.Locked(r.Ledger, func() string { return r.Hide.LastLine(r.Supervisor.Latest()) }); last != "" {
			return history.Obstaclef("%w; its last line: %s", o.Err, last)
		}
	}
	if err == nil && r.aimsAtFirstMessage() { // no lead-in keeps the rest of the start out of the message's path
		r.Waiter.Quiet(ctx, timing.ShortPatience(r.Profile), timing.LeastQuiet)
	}
	r.watch.begin()
	return err
}

func (r *running) aimsAtFirstMessage() bool {
	f := r.recording.Script.Episodes[0].Fault
	return r.measures || r.Scenario.Supply() == 1 || f != nil && f.First
}

// UnsteadyError is the obstacle of a program that has stalled although no fault had struck.
type UnsteadyError struct {
	CrashLoop string // see history.Stall
}

func (e UnsteadyError) Error() string { return e.Unwrap().Error() }

func (e UnsteadyError) Unwrap() error {
	if e.CrashLoop != "" {
		return history.Obstaclef("without any fault, the program ends at every restart: %s", e.CrashLoop)
	}
	return history.Obstaclef("the program has not finished a message without any fault")
}
