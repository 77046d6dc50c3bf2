package ledger

import (
	"github.com/mqlab/mqlab/labs/history"
)

// messages holds the messages of all trials by their numbers.
type messages map[string]*Message

// acknowledged notes an instance's ack.
func (all messages) acknowledged(numbers []string, by *Instance) {
	by.desk.putAway(numbers)
	by.desk.last = history.TheAck
	for _, n := range numbers {
		if m := all[n]; m.trace.acker == nil {
			m.trace.acker, m.Work.StoredFirst = by, m.trace.stored
		}
	}
}

// noteEach adds an action to the timelines of the messages' own trials.
func (all messages) noteEach(numbers []string, by *Instance, status history.Word, details ...string) {
	for _, n := range numbers {
		m := all[n]
		m.trial.note(history.Moment{Instance: by.ID, Status: status, Message: m.ID}, details...)
	}
}
