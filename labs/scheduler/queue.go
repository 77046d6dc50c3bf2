// Package scheduler decides when and on which broker a lab runs. A Pool orders the labs for several
// workers, and gives each lab a broker. The caller runs and judges the labs.
package scheduler

import (
	"context"
	"slices"
	"sync"

	"github.com/mqlab/mqlab/scenario"
)

// each is Pool.Each for a fixed number of workers.
func each(ctx context.Context, all []*scenario.Lab, workers int, run func(index, started int)) {
	pending := newQueue(all, workers)
	var running sync.WaitGroup
	for worker := range min(workers, len(all)) {
		running.Go(func() {
			for ctx.Err() == nil {
				index, started, ok := pending.take(worker)
				if !ok {
					return
				}
				run(index, started)
			}
		})
	}
	running.Wait()
}

// queue hands out labs to workers. Some labs spend seconds waiting for a timer of the
// broker. The processors are idle while every worker runs such a lab, so half of the workers prefer
// the waiting labs, and the other half prefer the busy labs.
type queue struct {
	mu            sync.Mutex
	busy, waiting []int // indexes of labs, in starting order
	started       int
}

// newQueue sorts the labs for several workers. A single worker keeps the order of the labs.
func newQueue(all []*scenario.Lab, workers int) *queue {
	var q queue
	var dedicated []int // these labs take longest, so they precede the other busy labs
	for i, l := range all {
		switch sc := &l.Scenario; {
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

// take returns the index of a worker's next lab, and the number of started labs including that lab.
func (q *queue) take(worker int) (index, started int, ok bool) {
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
func waitsForBroker(sc *scenario.Scenario) bool {
	return sc.Destination.DLQ != nil || slices.ContainsFunc(sc.Steps, func(s scenario.Step) bool {
		awaitsFigure := s.After != nil && s.After.Broker != ""
		return awaitsFigure || s.Freeze != nil || sc.ProducerOf(s).Design == scenario.TransactionalProducer
	})
}
