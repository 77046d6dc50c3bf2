package ledger

import (
	"cmp"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/explore/timing"
)

// latency describes a server's slowest answers without a fault. An answer may come in pieces.
type latency struct {
	whole time.Duration // from a request to the last piece
	rest  time.Duration // from the first piece to the last
}

// timeAnswer notes a piece of an answer.
func (r *Records) timeAnswer(e *exchange) {
	now := r.config.Clock.Now()
	e.answered = cmp.Or(e.answered, now)
	if l := r.latencies[e.Target]; r.Current.Index == 0 && !e.open.IsZero() {
		r.latencies[e.Target] = latency{max(l.whole, now.Sub(e.open)), max(l.rest, now.Sub(e.answered))}
	}
}

// Blocked reports whether an instance has waited some time for a server's answer, as it would for a lock.
func (r *Records) Blocked(i *Instance, atLeast time.Duration) bool {
	for _, e := range i.decoder.exchanges {
		unanswered := !e.open.IsZero() && e.answered.IsZero()
		if unanswered && e.Target != r.Queue.Server && r.config.Clock.Now().Sub(e.open) > atLeast {
			return true
		}
	}
	return false
}

// Connecting reports whether an instance waits for the first answer on a new connection.
func (r *Records) Connecting(i *Instance) bool {
	for _, e := range i.decoder.exchanges {
		if e.connects && e.answered.IsZero() && e.Target != r.Queue.Server {
			return true
		}
	}
	return false
}

// awaits reports whether more of an answer may be on its way.
func (r *Records) awaits(e *exchange) bool {
	now := r.config.Clock.Now()
	l, measured := r.latencies[e.Target]
	switch {
	case e.Target == r.Queue.Server: // a worker's poll may wait for ever
		return false
	case e.answered.IsZero():
		return !measured || now.Sub(e.open) < timing.Overdue(l.whole)
	}
	return now.Sub(e.answered) < timing.RestOfAnswer(l.rest)
}

// Unanswered returns the requests since some time for whose answers a running instance may still be waiting.
func (r *Records) Unanswered(since time.Time) (requests moment.Line) {
	for _, i := range r.Instances {
		if i.Ended() {
			continue
		}
		for _, e := range i.decoder.exchanges {
			if e.open.After(since) && r.awaits(e) {
				requests = append(requests, e.Moment)
			}
		}
	}
	return requests
}
