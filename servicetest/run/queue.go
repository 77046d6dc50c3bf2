package run

import (
	"context"
	"sync"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/ledger"
)

// This file finds the job queue of a worker, or of a service that works off its own jobs.

// keyUse follows the program's requests to each Redis.
type keyUse struct {
	mu       sync.Mutex
	byServer map[string]*store.KeyUse
	fetches  int           // of a service, as of its latest request
	busy     time.Duration // the skipped time when the program last dealt with a message
}

// of needs the lock.
func (k *keyUse) of(server string) *store.KeyUse {
	if k.byServer == nil {
		k.byServer = map[string]*store.KeyUse{}
	}
	if k.byServer[server] == nil {
		k.byServer[server] = store.NewKeyUse()
	}
	return k.byServer[server]
}

// noteKeys takes each request of the program. The jobs of a service are in no hand, so it is idle only once time has
// skipped since its latest job.
func (r *running) noteKeys(i *ledger.Instance, m moment.Moment, ops []operation.Operation) {
	if !m.Redis || !r.Profile.Source.Jobs && !r.Profile.Source.Requests {
		return
	}
	var idle, inHand bool
	var fetches int
	r.Ledger.With(func(records *ledger.Records) {
		idle, inHand, fetches = i.Resting(), i.InHand(), records.OwnQueue.Fetches
	})
	k, skipped := &r.keys, r.skipped()
	k.mu.Lock()
	defer k.mu.Unlock()
	if inHand || m.Numbers != nil || fetches != k.fetches {
		k.fetches, k.busy = fetches, skipped
	}
	if !r.Profile.Source.Jobs {
		idle = fetches > 0 && skipped > k.busy
	}
	k.of(m.Target).Note(m.Connection, ops, idle && m.Numbers == nil)
}

// queue returns the job queue, or zero. A service has one if it also asks for a job while it has no message.
func (r *running) queue() store.Queue {
	q := r.known.Queue
	var waited bool
	r.Ledger.With(func(records *ledger.Records) {
		if r.Profile.Source.Jobs {
			q.Server, q.Fetch = r.Profile.Jobs.Server, records.Queue.Request
		} else if own := records.OwnQueue; !r.known.Surveyed() {
			q.Server, q.Fetch, waited = own.Server, own.Request, own.Waited
		}
	})
	r.keys.mu.Lock()
	defer r.keys.mu.Unlock()
	use := r.keys.of(q.Server)
	isProven := r.Profile.Source.Jobs || r.known.Surveyed() || waited || use.Polls(q.Fetch)
	if q.Server == "" || !isProven {
		return store.Queue{}
	}
	return use.Complete(q)
}

// holdJobs locks the waiting jobs of a queue in an SQL database while it calls a function. For any other queue, it only calls it.
func (r *running) holdJobs(ctx context.Context, during func(locked bool) error) error {
	d, err := r.world.Changes(ctx)
	if err != nil {
		return err
	}
	queue := r.queue()
	var database string
	var tables []string
	for _, c := range d.Changes {
		if t := c.After; queue.Has(t) && (t.Kind == scenario.ProbePostgres || t.Kind == scenario.ProbeMySQL) {
			database, tables = c.Database, append(tables, t.Name)
		}
	}
	if tables == nil {
		return during(false)
	}
	return r.world.HoldRows(ctx, queue.Server, database, tables, func() error { return during(true) })
}
