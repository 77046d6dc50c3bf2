package pulsar

import (
	"net/http"
	"time"

	"github.com/mqlab/mqlab/brokers/internal/simclock"
)

// maxDelay keeps a delay within the range of a time.Duration.
const maxDelay = 100 * 365 * 24 * time.Hour

// delayOf returns the delay of a message from two times in Unix milliseconds. Both come from the
// producer's clock, which may differ from the broker's.
func delayOf(published, deliverAt uint64) time.Duration {
	if int64(deliverAt) <= int64(published) {
		return 0
	}
	return time.Duration(min(deliverAt-published, uint64(maxDelay.Milliseconds()))) * time.Millisecond
}

// delayNext holds back the entry that is added to a topic next.
func (b *broker) delayNext(t *topic, delay time.Duration) {
	if delay == 0 {
		return
	}
	n := t.end()
	t.delayed[n] = b.clock.AfterFunc(delay, func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		if b.topics[t.name] == t {
			t.release(n)
		}
	})
}

// release delivers an entry that has become due.
func (t *topic) release(n uint64) {
	delete(t.delayed, n)
	for _, s := range t.subs {
		if s.early[n] {
			delete(s.early, n)
			s.requeue(n)
			s.dispatch()
		}
	}
}

// waitsFor reports whether the subscription gets entry n only after a delay. As on Pulsar, a
// subscription with a single active consumer ignores delays.
func (s *subscription) waitsFor(n uint64) bool {
	if s.kind.single() || s.t.delayed[n] == nil {
		return false
	}
	_, acked := s.acked[n]
	return n >= s.mark && !acked
}

// advance serves the request that skips time.
func (s *Server) advance(w http.ResponseWriter, r *http.Request) {
	by, err := simclock.ParseSkip(r.FormValue(simclock.Param))
	if err != nil {
		write(w, http.StatusBadRequest, errorBody(err.Error()))
		return
	}
	s.b.clock.Advance(by)
	write(w, http.StatusOK, s.b.nextDue())
}

// nextDue returns the first delayed message for which a subscription waits.
func (b *broker) nextDue() (next simclock.Due) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, t := range b.topics {
		for n, timer := range t.delayed {
			for _, s := range t.subs {
				if s.waitsFor(n) {
					next.Add(timer.Left(), t.name)
				}
			}
		}
	}
	return next
}
