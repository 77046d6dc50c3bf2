package main

import (
	"slices"
	"sync"

	"github.com/mqlab/mqlab/labs"
)

// backlog hands out the jobs of a `mqlab run`. Some labs spend seconds waiting for a timer of the
// broker. The processors are idle while every worker runs such a lab, so half of the workers prefer
// the waiting labs, and the other half prefer the busy labs.
type backlog struct {
	mu            sync.Mutex
	busy, waiting []int // indexes of jobs, in starting order
	started       int
}

// newBacklog sorts the jobs for several workers. A single worker keeps the order of the jobs.
func newBacklog(jobs []job, workers int) *backlog {
	var b backlog
	var dedicated []int // these labs take longest, so they must not start last
	for i, j := range jobs {
		switch sc := &j.lab.Scenario; {
		case workers > 1 && sc.OwnBroker():
			dedicated = append(dedicated, i)
		case workers > 1 && waitsForBroker(sc):
			b.waiting = append(b.waiting, i)
		default:
			b.busy = append(b.busy, i)
		}
	}
	b.busy = append(dedicated, b.busy...)
	return &b
}

// take returns the index of a worker's next job, and the number of started jobs including that job.
func (b *backlog) take(worker int) (index, started int, ok bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	from := &b.busy
	prefersWaiting := worker%2 == 1 && len(b.waiting) > 0
	if prefersWaiting || len(b.busy) == 0 {
		from = &b.waiting
	}
	if len(*from) == 0 {
		return 0, 0, false
	}
	index, *from = (*from)[0], (*from)[1:]
	b.started++
	return index, b.started, true
}

// waitsForBroker guesses whether a lab waits for a retry delay, a session timeout, an expiry or a
// transaction check. A wrong guess costs only time.
func waitsForBroker(sc *labs.Scenario) bool {
	return sc.Destination.DLQ != nil || slices.ContainsFunc(sc.Steps, func(s labs.Step) bool {
		awaitsFigure := s.After != nil && s.After.Broker != ""
		return awaitsFigure || s.Freeze != nil || sc.ProducerOf(s).Design == labs.TransactionalProducer
	})
}
