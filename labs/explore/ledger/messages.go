package ledger

import (
	"time"

	"github.com/mqlab/mqlab/labs/history"
)

// messages holds the messages of all trials by their numbers.
type messages map[string]*Message

// Touched counts each message once that the program has mentioned in its work, or has acknowledged
// after a write.
func (all messages) Touched() history.Counts {
	counts := history.Counts{}
	for number, m := range all {
		if len(m.work) > 0 || m.Work.StoredFirst {
			counts[number] = 1
		}
	}
	return counts
}

// Untouched reports whether no worker has got or mentioned a job since a time.
func (all messages) Untouched(number string, since time.Time) bool {
	m := all[number]
	return m != nil && m.trace.touched.Before(since)
}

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
