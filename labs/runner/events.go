package runner

// maxEvents is the capacity of the queue. A role that logs faster than the loop reads blocks when
// the queue is full.
const maxEvents = 1 << 16

// events is the queue from other goroutines to the run loop. The buffer is large so that output is
// still read while the loop waits for the broker.
type events struct {
	queue chan func()
	over  chan struct{} // closed when the loop has ended
}

func newEvents() events {
	return events{queue: make(chan func(), maxEvents), over: make(chan struct{})}
}

// post schedules f on the run loop.
func (e events) post(f func()) {
	select {
	case e.queue <- f:
	case <-e.over:
	}
}
