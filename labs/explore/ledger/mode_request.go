package ledger

import (
	"strconv"

	"github.com/mqlab/mqlab/labs/history"
)

// service gets each message as a request, and then consumes its own event.
type service struct{ consumer }

// sent leaves the message unowed, because the source gets it only from the program.
func (service) sent(*Message, history.Word, string) {}

func (service) arm(s *strike, count int, _ *history.Profile) { s.together = count }

// plainService reads no queue or topic. Its port, a request and an answer stand for a subscription, a delivery and an ack.
type plainService struct{ service }

func (plainService) listening(r *Records, by *Instance, port uint16) {
	if !by.Ready {
		r.ready(by)
		r.Note(by, "listening", "port", strconv.Itoa(int(port)))
	}
}

func (plainService) called(m *Message) {
	m.Redelivered = m.Redelivered || m.Call.Attempts > 1 && m.trial.Struck()
}

func (plainService) answered(r *Records, m *Message, by *Instance) {
	r.messages.acknowledged([]string{m.Number}, by)
	if m.Ending = history.Acked; by.Stopping {
		m.Ending = history.AckedStopping
	}
}

func (plainService) sever(t *target) {
	t.cutBroker()
	t.records.Contact.Subscribed = true // the broker only takes the events
}
