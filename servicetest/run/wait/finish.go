package wait

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/progress"
	"github.com/mqlab/mqlab/servicetest/run/loop"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// finish is one wait for the program to finish its messages. It gathers an outlook, which decides each step.
type finish struct {
	*Waiter
	window      timing.Window
	trials      []*ledger.Trial
	endsAtRetry bool

	outlook outlook
	stall   *history.Stall
	retried []*ledger.Message

	began     time.Time
	ahead     time.Duration // the skipped time at the beginning
	limit     time.Duration // for the next progress
	extended  bool          // see overdue
	givesUp   bool          // the limit ends the wait with ErrSlow, and not with a stall
	survey    survey
	exits     exits
	jobs      jobWait
	pacer     pacer
	announced []string
	paused    time.Duration // the sum of the silences that count for lateWork.Pause
}

// exits counts how often the program has ended by itself.
type exits struct {
	all     int
	futile  int // since the latest progress
	barren  int // before it got any message
	settled int // the messages that had left the source at the latest progress

	firstFutile, lastFutile time.Time
}

func (e *exits) add(now time.Time) {
	if e.futile == 0 {
		e.firstFutile = now
	}
	e.all++
	e.futile++
	e.lastFutile = now
}

func (w *Waiter) begin(window timing.Window, trials []*ledger.Trial) *finish {
	w.Ledger.With((*ledger.Records).Touch)
	f := &finish{Waiter: w, window: window, trials: trials, began: w.Clock.Now(), ahead: w.Course.Ahead, pacer: pacer{waiter: w}}
	patience := cmp.Or(window.Patience, w.Patience)
	f.givesUp = w.MayGiveUp && window.Patience == 0 // a window with its own patience expects that it may run out
	if f.givesUp {
		patience = min(patience, timing.ChainPatience(w.Profile))
	}
	f.limit = timing.Patience(w.Profile, patience)
	return f
}

func (f *finish) run(ctx context.Context) (*history.Stall, error) {
	goal := loop.Goal{
		Why:      forWork,
		Update:   f.update,
		Next:     func(s loop.State) loop.Action { return f.outlook.next(s).For(f.outlook.awaited()) },
		Look:     f.Prober.Look,
		Patience: func(loop.State) time.Duration { return f.outlook.patience() },
	}
	for {
		if _, err := f.Loop.Run(ctx, goal); err != nil {
			return nil, err
		}
		if f.outlook.over || !f.Profile.Source.Jobs {
			return f.stall, nil
		}
		if over, err := f.awaitLeases(ctx); over || err != nil {
			return f.stall, err
		}
	}
}

func (f *finish) update(ctx context.Context, now loop.State) error {
	st := f.Prober.State()
	if st.Refused != nil {
		return history.Obstacle{Err: st.Refused}
	}
	if st.Struck {
		f.outlook.over = true
		return nil
	}
	if err := f.Source.Err(); err != nil {
		return err
	}
	if err := f.keepRunning(ctx, st); err != nil {
		return err
	}
	busy, err := f.busy(ctx, st)
	if err != nil {
		return err
	}
	f.measurePause(st)
	f.outlook = f.gather(st, now, busy)
	if err := f.followRetry(ctx); err != nil {
		return err
	}
	f.announce()
	return f.checkProgress(ctx, now.LastSkip)
}

func (f *finish) gather(st ledger.State, now loop.State, busy bool) outlook {
	current := ledger.Current(f.Ledger)
	o := outlook{
		State:      st,
		profile:    f.Profile,
		window:     f.window,
		lateWork:   f.Known.LateWork,
		busy:       busy,
		over:       f.retried != nil,
		done:       f.done(),
		unnumbered: f.Unnumbered,
		broken:     f.Prober.Broken(),
		killed:     ledger.Locked(f.Ledger, func() bool { return f.Supervisor.Latest().Killed }),
		joining:    f.Supervisor.Joining() && ledger.Locked(f.Ledger, func() bool { return !f.Supervisor.Latest().Ready && !st.InHand }),
		measuring:  f.inBaseline() && !now.Clock.SlowTimer,
		sampling:   current.Index == 0 && len(current.Messages)-current.Fed > timing.Several,
		delayedIn:  f.survey.delayedIn,
		roundTrip:  f.roundTrip(),
	}
	o.looked, o.lookTook = f.Prober.LatestLook()
	if ledger.Recovering(f.Ledger) {
		o.recoversFrom = current.FaultKind().Hazard
	}
	if f.Profile.Source.Jobs {
		o.window = f.window.OfWorker(f.Profile, st.InHand, st.Moved.Sub(st.Fetched))
		o.starting = ledger.Read(f.Ledger, func(r *ledger.Records) bool { return !r.Latest().Resting() && !r.Latest().Used })
		o.slowCall = f.jobAwaitsServer(st)
	}
	var firstCommit time.Duration
	if st.AwaitsAck {
		firstCommit = timing.FirstCommit(f.Patience)
	}
	o.commitWait = o.window.CommitWait(f.Profile, st.Uncommitted, firstCommit)
	return o
}

func (f *finish) inBaseline() bool { return f.Course.Stage == history.Baseline }

func (f *finish) done() bool { return f.Profile.Guesses.Exclusive || f.Prober.Done(f.trials...) }

// keepRunning restarts the program, ends unanswered requests and repeats failed requests.
func (f *finish) keepRunning(ctx context.Context, st ledger.State) error {
	if err := f.outlastLock(ctx); err != nil {
		return err
	}
	var resting, used bool
	f.Ledger.With(func(r *ledger.Records) { resting, used = r.Latest().Resting(), r.Latest().Used })
	ended, err := f.Supervisor.KeepRunning(ctx, f.Clock.Since(st.Advanced))
	if st.Settled > f.exits.settled {
		f.exits.futile, f.exits.settled = 0, st.Settled
	}
	f.timeOutRequests(st)
	if !ended {
		f.Client.Retry(ctx, st)
		return err
	}
	if !used {
		f.exits.barren++
	}
	if !resting { // a resting worker may end because a skip has let its time run out
		f.exits.add(f.Clock.Now())
	}
	return err
}

func (f *finish) timeOutRequests(st ledger.State) {
	if f.inBaseline() || st.Holding {
		return
	}
	if limit := f.Patience / 2; f.Clock.Since(st.Advanced) > limit {
		f.Client.GiveUp(limit)
	}
}

// busy reports whether the program still has work. A later message of a life cycle may be a request for any source.
func (f *finish) busy(ctx context.Context, st ledger.State) (bool, error) {
	switch source := f.Profile.Source; {
	case st.Calling != nil, st.Failed != nil:
		return true, nil
	case source.Jobs: // a job that waits in the queue may need time to pass
		return !st.Serving || st.Holding, nil
	case !source.Requests:
		return f.pending(ctx, st)
	case !st.Serving, f.window.Prompt:
		return !st.Serving, nil
	}
	st.Away = true // the ledger does not expect an event that the service has sent to itself
	return f.pending(ctx, st)
}

// measurePause adds up the pauses of the late work, because a late step of the previous message may cut one in two.
func (f *finish) measurePause(st ledger.State) {
	before := f.outlook
	switch {
	case !f.Known.LateWork.Hurried, f.Known.LateWork.Measured, before.busy, before.Moved.IsZero():
		return
	}
	f.paused += st.Moved.Sub(before.Moved)
	f.Known.LateWork.Pause = max(f.Known.LateWork.Pause, f.paused)
}

// announce tells the user what a long wait is for.
func (f *finish) announce() {
	what := f.outlook.awaited()
	if what == forDelayed {
		what = "a message in " + f.outlook.delayedIn
	}
	if !slices.Contains(f.announced, what) && f.Clock.Since(f.outlook.Advanced) > timing.LongWait {
		f.announced = append(f.announced, what)
		f.Progress.Report(progress.Progress{Phase: progress.Waiting, Name: what})
	}
}
