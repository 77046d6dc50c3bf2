package verdict

import (
	"slices"

	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// This file answers simple questions about a single message.

// arrivals returns how often the program has been given a message.
func arrivals(m *history.Message) int { return max(m.Deliveries, m.Call.Attempts) }

func isRequest(m *history.Message) bool { return m.Call.Attempts > 0 }

// awaitsAnswer reports whether the caller of a request has seen neither an answer nor a final failure.
func awaitsAnswer(m *history.Message) bool { return isRequest(m) && !m.Call.Answered && !m.Optional }

// isMoved reports whether a message waits in another place than its source, such as a retry queue.
func isMoved(m *history.Message) bool { return m.Place.Name != "" }

// isDeadLetter reports whether a message waits in a place from which it does not come back.
func isDeadLetter(m *history.Message) bool { return isMoved(m) && !m.Place.Returns }

// rightlyMissing reports whether a message needs no work.
func (v *view) rightlyMissing(m *history.Message) bool { return v.setAside(m) || v.void(m) }

// setAside reports whether a message is malformed, or the program has dead-lettered it after an error or a conflict
// with another instance.
func (v *view) setAside(m *history.Message) bool {
	if m.Malformed {
		return true
	}
	if !isDeadLetter(m) {
		return false
	}
	return v.troubled(m) && v.unfinished(m)
}

// troubled reports whether the fault has given the program a reason to give a message up.
func (v *view) troubled(m *history.Message) bool {
	t := v.trial
	metError := m.Work.Erred || m.Work.Late
	wasHeld := t.Held > 0 || t.Stalled > 0
	metConflict := t.Overlapped || t.FaultKind().Hazard == fault.Order
	return metError || wasHeld || metConflict || v.crashedTwice(t)
}

// unfinished reports whether a message lacks its row, or has its row and lacks an event.
func (v *view) unfinished(m *history.Message) bool {
	if !v.once(m) {
		return v.absent(m)
	}
	missing, _ := v.checkEvents(m)
	return missing != ""
}

// stillOwed reports whether the program has yet to finish a message. An offset need not be committed once the work is done.
func (v *view) stillOwed(m *history.Message) bool {
	if awaitsAnswer(m) {
		return true
	}
	if m.Owed <= 0 {
		return false
	}
	return !v.Profile.Source.Commits || v.absent(m)
}

// overTheLimit reports whether RabbitMQ 4 has dropped an unfinished message, or would have. The verdict must not
// depend on the version of the test's broker.
func (v *view) overTheLimit(m *history.Message) bool {
	switch limit := v.Profile.Subscription.DropsAfter; {
	case limit <= 0, m.Returns < limit:
		return false
	case m.Returns == limit:
		return m.Ending == history.Dropped && v.absent(m)
	}
	return true
}

// nackedToTheLimit reports whether only the delivery limit has ended the nacks of a bad message. Since RabbitMQ 4.3 it
// does not, and the verdict must not depend on the version of the test's broker.
func (v *view) nackedToTheLimit(m *history.Message) bool {
	attempts := v.Profile.Subscription.Attempts
	return m.Malformed && m.Nacked && m.Ending == history.Dropped && attempts > 0 && m.Deliveries >= attempts
}

// malformed returns the truncated or poisoned message of a trial, or nil.
func (v *view) malformed() *history.Message {
	if i := slices.IndexFunc(v.own, func(m *history.Message) bool { return m.Malformed }); i >= 0 {
		return v.own[i]
	}
	return nil
}
