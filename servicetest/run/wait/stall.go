package wait

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// ErrSlow ends a run that may give up, once the program has needed longer than a healthy one would. That is no stall:
// only a run that waits for the whole patience can tell.
var ErrSlow = errors.New("the program is too slow for a chain")

// checkProgress ends the wait with a stall if the program has run out of time, or if no wait can help it.
func (f *finish) checkProgress(ctx context.Context, lastSkip time.Time) error {
	switch {
	case f.baselineFails(ctx):
	case !f.outlook.busy:
		return nil
	case f.overdue(lastSkip), f.overdueByExits():
		if f.givesUp {
			return ErrSlow
		}
		return f.stallAfter(ctx, f.limit)
	case !f.hopeless():
		return nil
	}
	return f.stallAfter(ctx, f.Clock.Since(f.began))
}

// overdue reports whether the program has run out of time. Skips to a retry count as progress. A restart that is still
// computing gets more time once, because other work on the machine may have taken its CPU.
func (f *finish) overdue(lastSkip time.Time) bool {
	if f.outlook.due > 0 && f.retriesMayEnd() {
		f.survey.followed = lastSkip
	}
	if min(f.Clock.Since(f.outlook.Advanced), f.Clock.Since(f.survey.followed)) <= f.limit {
		return false
	}
	latest := f.Supervisor.Latest()
	ready := ledger.Locked(f.Ledger, func() bool { return latest.Ready })
	switch {
	case ready, f.extended, f.exits.all > 0, f.inBaseline(), latest.Idle():
		return true
	}
	f.limit, f.extended = timing.StarvedStart(f.limit), true
	return false
}

// overdueByExits reports whether the program has spent all its time on failed starts. overdue misses a program that
// fails after it has connected to its queue or opened its port, because that counts as progress.
func (f *finish) overdueByExits() bool {
	return f.startsInVain() && f.exits.lastFutile.Sub(f.exits.firstFutile) > f.limit
}

func (f *finish) startsInVain() bool {
	return f.exits.futile >= max(timing.FutileStarts, f.window.Ends)
}

func (f *finish) retriesMayEnd() bool {
	return !f.survey.circling && f.Course.Ahead-f.ahead < timing.SkippedWait
}

// hopeless reports whether the program has tried a malformed message as often as the window allows.
func (f *finish) hopeless() bool {
	if f.window.Ends == 0 {
		return false
	}
	if f.exits.all >= f.window.Ends {
		return true
	}
	circles := func(m *ledger.Message) bool { return m.Malformed && m.Deliveries >= f.window.Deliveries }
	return ledger.Any(f.Ledger, ledger.MessagesOf(f.trials), circles)
}

// baselineFails reports whether the program ends at every start, keeps giving its first message back, or has set all
// messages of the baseline run aside.
func (f *finish) baselineFails(ctx context.Context) bool {
	switch {
	case !f.inBaseline():
		return false
	case f.exits.futile >= timing.FutileStarts, f.refusesFirstMessage():
		return true
	case f.Clock.Since(f.outlook.Moved) < timing.PeekAfter, ledger.Read(f.Ledger, f.deadLetters) == "":
		return false
	}
	if f.outlook.looked.Before(f.outlook.Moved.Add(timing.PeekAfter)) {
		f.Prober.Look(ctx)
	}
	return !f.Prober.ShowsWork()
}

// refusesFirstMessage reports whether the very first message has kept coming back at once, without any attempt at its work.
func (f *finish) refusesFirstMessage() bool {
	if f.Profile.Source.Jobs || f.outlook.due > 0 || f.Clock.Since(f.began) < timing.Refusing(f.Patience) {
		return false
	}
	return ledger.Read(f.Ledger, func(r *ledger.Records) bool {
		t := r.Trials[0]
		circles := len(t.Messages) == 1 && t.Messages[0].Owed > 0 && t.Messages[0].Deliveries > timing.Circling
		return circles && !slices.ContainsFunc(t.Line, moment.Moment.Changes)
	})
}

// deadLetters returns the place to which the program has rejected all awaited messages, or "".
func (f *finish) deadLetters(r *ledger.Records) (name string) {
	for _, m := range ledger.MessagesOf(f.trials) {
		place, _ := f.locate(r, m)
		parked := place.Name != "" && !place.Returns
		if !parked || m.Ending != history.Rejected {
			return ""
		}
		name = place.Name
	}
	return name
}

func (f *finish) stallAfter(ctx context.Context, waited time.Duration) error {
	if _, err := f.Source.Pending(ctx); err != nil { // the program is not to blame for a lost broker
		return err
	}
	f.outlook.over = true
	f.stall = f.Describe(f.outlook.State, waited, f.trials...)
	f.stall.WaitsIn = f.survey.delayedIn
	if f.inBaseline() {
		f.stall.SetAside = ledger.Read(f.Ledger, f.deadLetters)
	}
	if f.exits.all >= timing.CrashLoop {
		f.stall.CrashLoop = f.Supervisor.LastEnd()
	}
	return nil
}

// Describe returns the part of a stall that the ledger knows.
func (w *Waiter) Describe(st ledger.State, waited time.Duration, trials ...*ledger.Trial) *history.Stall {
	stall := &history.Stall{Waited: waited, Unsubscribed: !st.Subscribed}
	w.Ledger.With(func(r *ledger.Records) {
		for _, m := range slices.Concat(st.Owed, st.Calling, st.Failed) {
			stall.Owed = append(stall.Owed, m.Number)
			if !m.Call.Answered && m.Call.Attempts > timing.Circling {
				stall.Failure = m.Call.Failure
			}
		}
		resubscribed := r.Latest().Subscriptions > 1 && r.Current.Timeline.Restart == 0
		stall.EmptyHanded = resubscribed && !st.InHand
		stall.Restarted = !r.Latest().Ready
		stall.Complaint, stall.Silent = r.Current.Complaint, r.Current.SilentServer()
		for _, m := range ledger.MessagesOf(trials) {
			if m.Recognized() > timing.Circling {
				stall.Circling = append(stall.Circling, m.Number)
			}
		}
	})
	if stall.Restarted && w.Profile.Source.Requests {
		stall.Unsubscribed = true
	}
	slices.Sort(stall.Owed)
	return stall
}
