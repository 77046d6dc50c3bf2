package wait

import (
	"context"
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// survey is what the source has last said about the messages that the program does not have.
type survey struct {
	at        time.Time
	empty     time.Time // since when the source has had no message
	delayedIn string    // the queue from which a message is expected back
	retrying  bool      // that is a retry, and not a backlog
	circling  bool      // a message has come back so often that it may never be done
	followed  time.Time // when time last skipped towards a retry
}

// pending reports whether a queue or a topic still has work for the program.
func (f *finish) pending(ctx context.Context, st ledger.State) (bool, error) {
	f.peek(ctx, st)
	owed := st.Owed != nil
	switch {
	case !st.Subscribed, st.Holding, owed && st.InHand:
		return true, nil
	case !owed && !st.Away:
		return false, nil
	}
	if f.surveyIsDue(st) {
		if err := f.askSource(ctx, st); err != nil {
			return false, err
		}
	}
	expected := owed || f.survey.delayedIn != ""
	return expected || f.survey.at.Before(st.Moved), nil
}

func (f *finish) surveyIsDue(st ledger.State) bool {
	if f.Clock.Since(st.Moved) <= timing.SurveyAfter {
		return false
	}
	return f.survey.at.Before(st.Moved) || f.Clock.Since(f.survey.at) > timing.SurveyEvery
}

// peek reads the probes when a program has messages in hand that it may never commit.
func (f *finish) peek(ctx context.Context, st ledger.State) {
	switch {
	case !f.Profile.Source.Commits, !st.InHand, st.Holding, f.Clock.Since(st.Moved) <= timing.PeekAfter:
		return
	}
	if looked, took := f.Prober.LatestLook(); f.Clock.Since(looked) > timing.PeekPause(took) {
		f.Prober.Look(ctx)
	}
}

func (f *finish) askSource(ctx context.Context, st ledger.State) error {
	s, asked := &f.survey, f.Clock.Now()
	pending, err := f.Source.Pending(ctx)
	if err != nil {
		return err
	}
	longestDelay := f.Patience
	if _, follows := f.followsRetries(); follows {
		longestDelay = timing.SkippedWait
	}
	f.Ledger.With(func(r *ledger.Records) {
		wasDelayed := s.delayedIn != ""
		s.at, s.delayedIn, s.retrying = asked, pending.Backlog, false
		f.findRetries(r, longestDelay)
		if wasDelayed && pending.Relayed { // on its way back, a message is in no queue for a moment
			s.empty = asked
			if s.delayedIn == "" {
				r.Moved = asked
			}
		}
		if pending.Messages || s.empty.Before(r.Moved) {
			s.empty = asked
			return
		}
		for _, m := range st.Owed {
			f.giveUpOn(m, asked.Sub(s.empty))
		}
	})
	return nil
}

func (f *finish) findRetries(r *ledger.Records, longestDelay time.Duration) {
	for _, m := range ledger.MessagesOf(f.trials) {
		place, ttl := f.locate(r, m)
		if !place.Returns {
			continue
		}
		if f.endsAtRetry && waitsMidway(m) {
			f.retried = append(f.retried, m)
		}
		if ttl < longestDelay {
			f.survey.delayedIn, f.survey.retrying = place.Name, true
		}
		if m.Deliveries > history.ManyAttempts {
			f.survey.circling = true
		}
	}
}

func waitsMidway(m *ledger.Message) bool { return m.Midway() && m.Owed == 0 }

// followsRetries reports whether time skips until a delayed message is due. The baseline run measures such a delay.
func (f *finish) followsRetries() (clock.Purpose, bool) {
	purpose := clock.Retry
	if ledger.Current(f.Ledger).FaultKind().Lingers() {
		purpose = clock.Outage
	}
	return purpose, !f.inBaseline() && f.Clock.Facts().MovesBroker(purpose)
}

// followRetry adds to the outlook when a delayed message is due.
func (f *finish) followRetry(ctx context.Context) error {
	o := &f.outlook
	switch {
	case !f.survey.retrying, f.survey.at.Before(o.Moved), !o.Subscribed:
		return nil
	}
	purpose, follows := f.followsRetries()
	if !follows {
		return nil
	}
	due, err := f.Clock.NextDue(ctx, purpose)
	o.due, o.retry = due, purpose
	return err
}

// giveUpOn stops waiting for a message if the source has been empty for long enough.
func (f *finish) giveUpOn(m *ledger.Message, empty time.Duration) {
	elsewhere := m.Parcel.Part > 0 && f.Ledger.Inputs != nil // the survey covers only the tested queue or topic
	for at := range m.Copies {
		if !f.Profile.Source.Is(at.Topic) {
			elsewhere = true
		}
	}
	if empty > timing.Dropped(f.Patience, elsewhere) {
		m.Abandon(f.Profile.Source.Gone)
	}
}
