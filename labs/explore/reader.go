package explore

import (
	"context"
	"os"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/operation"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/internal/footprint"
	"github.com/mqlab/mqlab/labs/internal/store"
	"github.com/mqlab/mqlab/labs/probe"
)

// storeReader takes the snapshots of the stores. It has its own lock, because the program must not wait for a look.
type storeReader struct {
	stores *store.Stores

	mu      sync.Mutex
	matcher *probe.Matcher
	latest  footprint.Snapshot
	unread  []store.Unread

	following atomic.Pointer[footprint.Single] // gets a look before each change
	renamed   sync.Map                         // the paths to which the program has moved a message's file
}

func newReader(sc *labs.Scenario, results []*probeResult) *storeReader {
	r := &storeReader{matcher: probe.NewMatcher(sc)}
	c := store.Config{
		Env:      slices.Concat(os.Environ(), sc.Test.Env),
		Mentions: func(text string) bool { return r.matcher.Find([]byte(text)) != nil },
	}
	for _, result := range results {
		c.Probes = append(c.Probes, result.probe)
	}
	r.stores = store.New(c)
	return r
}

func (r *storeReader) expect(number string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.matcher.Add(number)
}

// note takes a change that the program is about to make.
func (r *storeReader) note(ctx context.Context, m moment.Moment, data []byte, ops []operation.Operation, working bool) {
	if single := r.following.Load(); single != nil && m.TakesEffect() && !m.Unchanged {
		r.stores.Note(m, data, ops, working) // so that the look includes a store that is about to get its first change
		r.mu.Lock()
		if r.following.Load() == single && len(single.Looks) < timing.MostPoints {
			single.Looks = append(single.Looks, r.read(ctx, false))
		}
		r.mu.Unlock()
	}
	if m.Verb == "rename" && m.Numbers != nil {
		r.renamed.Store(m.Target, true)
	}
	r.stores.Note(m, data, ops, working)
}

// look returns the content of the stores, and the places that could not be read.
func (r *storeReader) look(ctx context.Context, thorough bool) (footprint.Snapshot, []store.Unread) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.read(ctx, thorough)
	return r.latest, r.unread
}

// read keeps the earlier rows of a table that cannot be read, so that no work seems to have vanished.
func (r *storeReader) read(ctx context.Context, thorough bool) footprint.Snapshot {
	tables, unread := r.stores.Read(ctx, thorough)
	now := footprint.Sort(tables, func(text string) map[string]int { return r.matcher.Count([]string{text}) })
	for place, table := range r.latest {
		failed := slices.ContainsFunc(unread, func(u store.Unread) bool { return u.Store == place.Store })
		if _, read := now[place]; !read && failed {
			now[place] = table
		}
	}
	r.latest, r.unread = now, unread
	return now
}
