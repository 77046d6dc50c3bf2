package explore

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// waiter keeps the program running until it is at rest.
type waiter struct {
	*shared
	supervisor *supervisor
	prober     *prober
	client     *client
	skipper    *skipper
	nudger     *nudger
	patience   time.Duration
	// proceed sends the next messages of some life cycles.
	proceed func(context.Context, []*ledger.Message) (*history.Stall, error)
	gaveUp  bool // a job has stayed away for a whole wait
}

// wait is one call to await.
type wait struct {
	*waiter
	window    timing.Window
	trials    []*ledger.Trial
	began     time.Time
	limit     time.Duration // for the next progress
	extended  bool          // see overdue
	surveyed  time.Time     // when the source was last asked
	stepped   time.Time     // the latest skip or nudge that pause has seen
	empty     time.Time     // since when the source has had no message
	delayedIn string        // the queue from which a message is expected back
	ends      int           // how often the program has ended by itself
	futile    int           // the same since the latest progress
	barren    int           // how often it has ended before it got any message
	settled   int           // see ledger.State
	announced string
	outwait   outwait
	silence   silence
	paused    time.Duration // the sum of the silences that count for nudger.pause
}

// await returns when an armed fault strikes, or when the program has subscribed, has finished
// every message and is at rest. The result is nil unless the program runs out of time.
func (wr *waiter) await(ctx context.Context, window timing.Window, trials ...*ledger.Trial) (*history.Stall, error) {
	for {
		w := window
		if len(wr.midway()) > 0 {
			w = window.Between(wr.profile)
		}
		stall, err := wr.awaitRest(ctx, w, trials)
		waiting := wr.midway()
		if stall != nil || err != nil || window.Prompt || len(waiting) == 0 || wr.prober.state().Struck {
			return stall, err
		}
		if stall, err = wr.proceed(ctx, waiting); stall != nil || err != nil {
			return stall, err
		}
	}
}

// awaitRest is await without the further messages of the life cycles.
func (wr *waiter) awaitRest(ctx context.Context, window timing.Window, trials []*ledger.Trial) (*history.Stall, error) {
	w := &wait{waiter: wr, window: window, trials: trials, began: wr.clock.Now()}
	w.ledger.With((*ledger.Records).Touch)
	w.limit = timing.Patience(w.profile, cmp.Or(window.Patience, w.patience))
	for {
		st := w.prober.state()
		switch {
		case st.Refused != nil:
			return nil, history.Obstacle{Err: st.Refused}
		case st.Struck:
			return nil, nil
		case w.source.Err() != nil:
			return nil, w.source.Err()
		}
		w.reportWarnings()
		w.announce(st)
		busy, err := w.busy(ctx, st)
		switch {
		case err != nil:
			return nil, err
		case busy && w.overdue(st):
			return w.stall(ctx, st, w.limit)
		case busy && w.hopeless(), w.failsForCertain(ctx, st):
			return w.stall(ctx, st, w.since(w.began))
		case busy || !window.Prompt && !w.mode.resting(ctx, w, st):
		case w.supervisor.killed(): // during the look
		default:
			if over, stall, err := w.mode.rested(ctx, w, st); over {
				return stall, err
			}
			continue
		}
		if err := w.pause(ctx); err != nil {
			return nil, err
		}
	}
}

// pause waits for a tick, except after a skip or a nudge, which has already waited.
func (w *wait) pause(ctx context.Context) error {
	if w.silence.hurried.After(w.stepped) {
		w.stepped = w.silence.hurried
		return ctx.Err()
	}
	return timing.Pause(ctx, w.clock)
}

// overdue reports whether the program has run out of time. A restart that is still computing gets more time once,
// because other work on the machine may have taken its CPU.
func (w *wait) overdue(st ledger.State) bool {
	if w.since(st.Advanced) <= w.limit {
		return false
	}
	starting := w.ends == 0 && ledger.Read(w.ledger, func(r *ledger.Records) bool { return !r.Latest().Ready })
	if w.extended || !starting || w.course.Stage == history.Baseline || w.supervisor.idle() {
		return true
	}
	w.limit, w.extended = timing.StarvedStart(w.limit), true
	return false
}

// busy reports whether the program still has work. A later message of a life cycle may be a request in any mode.
func (w *wait) busy(ctx context.Context, st ledger.State) (bool, error) {
	busy, err := w.mode.busy(ctx, w, st)
	return busy || st.Calling != nil || st.Failed != nil, err
}

// hopeless reports whether the program has tried a malformed message as often as the window allows.
func (w *wait) hopeless() bool {
	circles := func(m *ledger.Message) bool { return m.Malformed && m.Deliveries >= w.window.Deliveries }
	return w.window.Ends > 0 && (w.ends >= w.window.Ends || ledger.Read(w.ledger, func(*ledger.Records) bool {
		return slices.ContainsFunc(ledger.MessagesOf(w.trials), circles)
	}))
}

// failsForCertain reports whether no wait can save the baseline run: the program ends at every start, or
// has set all messages aside.
func (w *wait) failsForCertain(ctx context.Context, st ledger.State) bool {
	if w.course.Stage != history.Baseline || w.since(st.Moved) < timing.PeekAfter && w.futile < timing.FutileStarts {
		return false
	}
	if w.futile >= timing.FutileStarts {
		return true
	}
	if ledger.Read(w.ledger, w.deadLetters) == "" {
		return false
	}
	if w.prober.at.Before(st.Moved.Add(timing.PeekAfter)) {
		w.prober.look(ctx)
	}
	return len(w.prober.begun) == 0 || w.prober.scouts
}

// deadLetters returns the place to which the program has rejected all awaited messages, or "".
func (w *wait) deadLetters(r *ledger.Records) (name string) {
	for _, m := range ledger.MessagesOf(w.trials) {
		place, _ := w.locate(r, m)
		if name = place.Name; name == "" || place.Returns || m.Ending != history.Rejected {
			return ""
		}
	}
	return name
}

// retire stops the program after its pending commit, so that the stop is no fault.
func (wr *waiter) retire(ctx context.Context) error {
	healthy := !wr.course.Stuck && !wr.supervisor.program.Ended()
	if wr.profile.Rhythm.Timed && healthy {
		if _, err := wr.await(ctx, timing.Window{}); err != nil {
			return err
		}
	}
	if !healthy {
		return wr.supervisor.stop(ctx)
	}
	return wr.mode.stop(ctx, wr)
}

// keepRunning restarts the program, ends unanswered requests and repeats failed requests.
func (w *wait) keepRunning(ctx context.Context, st ledger.State) error {
	var resting, used bool
	w.ledger.With(func(r *ledger.Records) { resting, used = r.Latest().Resting(), r.Latest().Used })
	ended, err := w.supervisor.keepRunning(ctx, w.since(st.Advanced))
	if st.Settled > w.settled {
		w.futile, w.settled = 0, st.Settled
	}
	if limit := w.patience / 2; w.course.Stage != history.Baseline && !st.Holding && w.since(st.Advanced) > limit {
		w.client.giveUp(limit)
	}
	if ended && !used {
		w.barren++
	}
	if ended && !resting { // a resting worker may end because a skip has let its time run out
		w.ends, w.futile = w.ends+1, w.futile+1
	} else {
		w.client.retry(ctx, st)
	}
	return err
}

// pending reports whether a queue or a topic still has work for the program.
func (w *wait) pending(ctx context.Context, st ledger.State) (_ bool, err error) {
	if w.peek(ctx, st); !st.Subscribed || st.Holding || st.InHand && st.Owed != nil {
		return true, nil
	}
	if st.Owed == nil && !st.Away {
		return false, nil
	}
	if w.since(st.Moved) > timing.SurveyAfter && w.since(w.surveyed) > timing.SurveyEvery {
		err = w.survey(ctx, st)
	}
	return st.Owed != nil || w.delayedIn != "" || w.surveyed.Before(st.Moved), err
}

// peek reads the probes when a program has messages in hand that it may never commit.
func (w *wait) peek(ctx context.Context, st ledger.State) {
	still := st.InHand && !st.Holding && w.since(st.Moved) > timing.PeekAfter
	due := w.since(w.prober.at) > timing.PeekPause(w.prober.took)
	if w.profile.Source.Commits && still && due {
		w.prober.look(ctx)
	}
}

// survey asks the source for the messages that the program does not have.
func (w *wait) survey(ctx context.Context, st ledger.State) error {
	asked := w.clock.Now()
	pending, err := w.source.Pending(ctx)
	if err != nil {
		return err
	}
	w.ledger.With(func(r *ledger.Records) {
		if w.delayedIn != "" && pending.Relayed {
			r.Moved = asked
		}
		w.surveyed, w.delayedIn = asked, pending.Backlog
		for _, m := range ledger.MessagesOf(w.trials) {
			if place, ttl := w.locate(r, m); place.Returns && ttl < w.patience {
				w.delayedIn = place.Name
			}
		}
		if pending.Messages || w.empty.Before(r.Moved) {
			w.empty = asked
			return
		}
		for _, m := range st.Owed {
			w.giveUpOn(m, asked.Sub(w.empty))
		}
	})
	return w.hurryRetry(ctx, st)
}

// locate looks for a message that the program has rejected or published again.
func (s *shared) locate(r *ledger.Records, m *ledger.Message) (_ history.Place, ttl time.Duration) {
	detours := s.profile.Events.Detours(&m.Message)
	return s.source.Locate(sources.Trace{Ending: m.Ending, Detours: detours, Reads: r.Contact.Reads})
}

// giveUpOn stops waiting for a message if the source has been empty for long enough.
func (w *wait) giveUpOn(m *ledger.Message, empty time.Duration) {
	retried := m.Parcel.Part > 0 && w.ledger.Inputs != nil // the survey does not cover those either
	for at := range m.Copies {
		retried = retried || !w.profile.Source.Is(at.Topic)
	}
	if empty > timing.Dropped(w.patience, retried) {
		m.Abandon(w.profile.Source.Gone)
	}
}

// resting reports whether nothing has moved for as long as the window demands.
func (w *wait) resting(ctx context.Context, st ledger.State, window timing.Window, hurry func(context.Context, ledger.State, time.Duration)) bool {
	var awaited time.Duration
	if st.AwaitsAck {
		awaited = timing.FirstCommit(w.patience)
	}
	commit := window.CommitWait(w.profile, st.Uncommitted, awaited)
	if w.since(st.Moved)+w.silentSince(st.Moved).skipped < max(timing.LeastQuiet, commit) {
		hurry(ctx, st, commit)
		return false
	}
	prober := w.prober
	decisive := !w.silentUntil(prober.at, window) && w.silentUntil(w.clock.Now(), window)
	if decisive || prober.at.Before(st.Moved) || w.since(prober.at) > max(timing.LookPause(prober.took), timing.Backoff(w.since(st.Moved))) {
		prober.look(ctx)
	}
	if prober.broken() {
		return w.since(st.Moved) > window.Unreadable()
	}
	rested := w.silentUntil(prober.at, window)
	if !rested {
		hurry(ctx, st, window.Need(w.done()))
	}
	return rested
}

func (w *wait) done() bool { return w.profile.Guesses.Exclusive || w.prober.done(w.trials...) }

// silentUntil reports whether the silence up to some time is long enough.
func (w *wait) silentUntil(t time.Time, window timing.Window) bool {
	s, done := w.silentSince(ledger.Read(w.ledger, func(r *ledger.Records) time.Time { return r.Moved })), w.done()
	silent := t.Sub(s.began)
	if done && w.nudger.counts(window, silent) && w.skipper.asleep() {
		silent += s.nudged
	}
	return !t.Before(s.hurried) && window.Rested(silent+s.skipped, done, w.supervisor.idle)
}

// stall describes a program that has run out of time.
func (w *wait) stall(ctx context.Context, st ledger.State, waited time.Duration) (*history.Stall, error) {
	if _, err := w.source.Pending(ctx); err != nil { // the program is not to blame for a lost broker
		return nil, err
	}
	stall := w.describe(st, waited, w.trials...)
	if w.course.Stage == history.Baseline {
		stall.SetAside = ledger.Read(w.ledger, w.deadLetters)
	}
	if stall.WaitsIn = w.delayedIn; w.ends >= timing.CrashLoop {
		stall.CrashLoop = w.supervisor.lastEnd
	}
	return stall, nil
}

// describe returns the part of a stall that the ledger knows.
func (wr *waiter) describe(st ledger.State, waited time.Duration, trials ...*ledger.Trial) *history.Stall {
	stall := &history.Stall{Waited: waited, Unsubscribed: !st.Subscribed}
	wr.ledger.With(func(r *ledger.Records) {
		for _, m := range slices.Concat(st.Owed, st.Calling, st.Failed) {
			stall.Owed = append(stall.Owed, m.Number)
			if !m.Call.Answered && m.Call.Attempts > timing.Circling {
				stall.Failure = m.Call.Failure
			}
		}
		stall.EmptyHanded = !st.InHand && r.Latest().Subscriptions > 1 && r.Current.Timeline.Restart == 0
		stall.Restarted = !r.Latest().Ready
		stall.Unsubscribed = stall.Unsubscribed || stall.Restarted && wr.profile.Source.Requests
		stall.Complaint, stall.Silent = r.Current.Complaint, r.Current.SilentServer()
		for _, m := range ledger.MessagesOf(trials) {
			if m.Deliveries > timing.Circling {
				stall.Circling = append(stall.Circling, m.Number)
			}
		}
	})
	slices.Sort(stall.Owed)
	return stall
}
