package inject

import (
	"slices"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/sources"
)

// review notes what a fault has left behind, and what that says about the program.
func (a *attempt) review() {
	t := a.trial
	if t.Stall != nil {
		a.Course.Stuck = true
	}
	t.Unfinished = !a.Prober.Done(t)
	a.noteSurvivors()
	looked := a.Prober.Current() && t.Stall == nil // a stall ends without a look
	a.Ledger.With(func(r *ledger.Records) {
		for _, m := range ledger.MessagesOf(r.Trials) {
			m.Suspect = looked && missing(m, a.Prober.Work())
			if m.Suspect && len(r.Contact.Filters) > 1 {
				a.filtered = true
			}
			if m.Trial != t.Index && m.DeliveredIn == t {
				t.Redelivered = append(t.Redelivered, m.Number)
			}
		}
		if cursor, ok := a.Source.(sources.Cursor); ok {
			a.reviewPassedOver(t, cursor.Overshot())
		}
	})
}

func missing(m *ledger.Message, work ledger.Work) bool {
	if m.Malformed || work.Void(m) {
		return false
	}
	return work.Shown[m.Number] == 0
}

// reviewPassedOver looks at the messages of a trial that the next instance has not fetched.
func (in *Injector) reviewPassedOver(t *ledger.Trial, overshot bool) {
	for _, m := range t.Messages {
		switch {
		case m.Ending != history.PassedOver:
		case overshot:
			// An offset beyond the end of a quiet topic may later cause a reset that hides the loss.
			m.Overshot = m.Suspect
		case m.Deliveries > 0 && slices.Max(in.Prober.Times(m)) > 0:
			in.Profile.Guesses.OwnOffsets = true
		}
	}
}

// noteSurvivors notes the messages whose acks have come from an instance that still runs.
func (a *attempt) noteSurvivors() {
	a.Ledger.With(func(*ledger.Records) {
		for _, m := range a.trial.Messages {
			if m.Survived() {
				m.Work.Survived = true
			}
		}
	})
}
