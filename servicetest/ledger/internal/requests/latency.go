package requests

import (
	"cmp"
	"slices"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// latency describes a server's slowest answers without a fault. An answer may come in pieces.
type latency struct {
	Whole time.Duration // from a request to the last piece
	Rest  time.Duration // from the first piece to the last
}

// timeAnswer notes a piece of an answer.
func (t *Test) timeAnswer(e *exchange) {
	now := t.Clock.Now()
	e.answered = cmp.Or(e.answered, now)
	if t.InBaseline() && !e.open.IsZero() {
		l := t.latencies[e.Target]
		t.latencies[e.Target] = latency{max(l.Whole, now.Sub(e.open)), max(l.Rest, now.Sub(e.answered))}
	}
}

// awaits reports whether more of an answer may be on its way.
func (t *Test) awaits(e *exchange) bool {
	l, measured := t.latencies[e.Target]
	if e.answered.IsZero() {
		return !measured || timing.Since(t.Clock, e.open) < timing.Overdue(l.Whole)
	}
	return timing.Since(t.Clock, e.answered) < timing.RestOfAnswer(l.Rest)
}

// latestExcept returns the latest request of each connection, except for those to the server of a job queue,
// where a poll may wait for ever.
func (d *Decoder) latestExcept(queue string) (latest []*exchange) {
	for _, e := range d.exchanges {
		if e.Target != queue {
			latest = append(latest, e)
		}
	}
	return latest
}

// Blocked reports whether a request has waited some time for its answer. queue is the server of a job queue, or "".
func (d *Decoder) Blocked(queue string, atLeast time.Duration) bool {
	return slices.ContainsFunc(d.latestExcept(queue), func(e *exchange) bool {
		if e.open.IsZero() { // it needs no answer
			return false
		}
		return e.answered.IsZero() && timing.Since(d.test.Clock, e.open) > atLeast
	})
}

// Connecting reports whether a new connection waits for its first answer.
func (d *Decoder) Connecting(queue string) bool {
	return slices.ContainsFunc(d.latestExcept(queue), func(e *exchange) bool { return e.connects && e.answered.IsZero() })
}

// Handshaking reports whether a connection to any server, also to that of a job queue, has recently sent its first
// request or a login, and has had no answer.
func (d *Decoder) Handshaking() bool {
	for _, e := range d.exchanges {
		if e.answered.IsZero() && timing.Since(d.test.Clock, e.greeted) < timing.LongestHandshake {
			return true
		}
	}
	return false
}

// NotePoll notes that a request asks for a job. It may wait for ever, even as the first request of its connection.
func (d *Decoder) NotePoll(m moment.Moment) {
	e := d.exchangeOf(m)
	e.greeted, e.connects = time.Time{}, false
}

// Unanswered returns the requests since some time whose answers may still be on their way.
func (d *Decoder) Unanswered(queue string, since time.Time) (waiting moment.Line) {
	for _, e := range d.latestExcept(queue) {
		if e.open.After(since) && d.test.awaits(e) {
			waiting = append(waiting, e.Moment)
		}
	}
	return waiting
}
