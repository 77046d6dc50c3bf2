package ledger

import (
	"slices"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// worker takes the jobs of a queue that has no proxy.
type worker struct{ consumer }

func (worker) arm(s *strike, _ int, p *history.Profile) {
	s.sent = nil // a held job would lose its lease
	if s.trial.FaultKind() == fault.Kill {
		s.linger = timing.Linger(p)
	}
}

func (worker) inHand(r *Records) bool {
	return slices.ContainsFunc(r.Instances, func(i *Instance) bool { return len(i.desk.hand) > 0 && !i.Ended() })
}

func (worker) change(r *Records, m moment.Moment, data []byte, by *Instance) (moment.Moment, bool) {
	return r.Queue.ofWorker(r, m, data, by)
}

func (worker) sever(t *target) {
	if t.at.Thread != 0 {
		t.instance.Process.Fail(t.at.Thread)
		return
	}
	t.cutBroker()
	t.records.Contact.Subscribed = true // the broker only takes the events
}
