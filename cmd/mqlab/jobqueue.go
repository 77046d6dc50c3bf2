package main

import (
	"slices"
	"sync"

	"github.com/mqlab/mqlab/labs"
)

// jobQueue hands out the jobs of a `mqlab run`. Some labs spend seconds waiting for a timer of the
// broker. The processors are idle while every worker runs such a lab, so half of the workers prefer
// the waiting labs, and the other half prefer the busy labs.
type jobQueue struct {
	mu            sync.Mutex
	busy, waiting []int // indexes of jobs, in starting order
	started       int
}

// newJobQueue sorts the jobs for several workers. A single worker keeps the order of the jobs.
func newJobQueue(jobs []job, workers int) *jobQueue {
	var q jobQueue
	var dedicated []int // these labs take longest, so they precede the other busy labs
	for i, j := range jobs {
		switch sc := &j.lab.Scenario; {
		case workers > 1 && sc.OwnBroker():
			dedicated = append(dedicated, i)
		case workers > 1 && waitsForBroker(sc):
			q.waiting = append(q.waiting, i)
		default:
			q.busy = append(q.busy, i)
		}
	}
	q.busy = append(dedicated, q.busy...)
	return &q
}

// take returns the index of a worker's next job, and the number of started jobs including that job.
func (q *jobQueue) take(worker int) (index, started int, ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	from := &q.busy
	prefersWaiting := worker%2 == 1 && len(q.waiting) > 0
	if prefersWaiting || len(q.busy) == 0 {
		from = &q.waiting
	}
	if len(*from) == 0 {
		return 0, 0, false
	}
	index, *from = (*from)[0], (*from)[1:]
	q.started++
	return index, q.started, true
}

// waitsForBroker guesses whether a lab waits for a retry delay, a session timeout, an expiry or a
// transaction check. A wrong guess costs only time.
func waitsForBroker(sc *labs.Scenario) bool {
	return sc.Destination.DLQ != nil || slices.ContainsFunc(sc.Steps, func(s labs.Step) bool {
		awaitsFigure := s.After != nil && s.After.Broker != ""
		return awaitsFigure || s.Freeze != nil || sc.ProducerOf(s).Design == labs.TransactionalProducer
	})
}
