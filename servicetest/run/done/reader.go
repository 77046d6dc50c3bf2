package done

import (
	"context"
	"os"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/run/done/footprint"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Reader takes the snapshots of the stores. It has its own lock, because the program must not wait for a look.
type Reader struct {
	Stores *store.Stores // the caller closes them

	mu      sync.Mutex
	matcher *probe.Matcher
	latest  footprint.Snapshot
	unread  []store.Unread

	following atomic.Pointer[footprint.Single]
	renamed   sync.Map // the paths to which the program has moved a message's file
}

// NewReader returns a reader that knows no store yet.
func NewReader(sc *scenario.Scenario, probes []scenario.Probe) *Reader {
	r := &Reader{matcher: probe.NewMatcher(sc)}
	r.Stores = store.New(store.Config{
		Env:      slices.Concat(os.Environ(), sc.Test.Env),
		Probes:   probes,
		Mentions: func(text string) bool { return r.matcher.Find([]byte(text)) != nil },
	})
	return r
}

// Follow gives a single message a look before each of the program's changes, until it is called with nil.
func (r *Reader) Follow(single *footprint.Single) { r.following.Store(single) }

// Expect takes the number of a message that is about to be sent.
func (r *Reader) Expect(number string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.matcher.Add(number)
}

// Note takes a change that the program is about to make.
func (r *Reader) Note(ctx context.Context, m moment.Moment, data []byte, ops []operation.Operation, working bool) {
	changes := m.TakesEffect() && !m.Unchanged
	if single := r.following.Load(); single != nil && changes {
		r.Stores.Note(m, data, ops, working) // so that the look includes a store that is about to get its first change
		r.addLook(ctx, single)
	}
	if m.Verb == "rename" && m.Numbers != nil {
		r.renamed.Store(m.Target, true)
	}
	r.Stores.Note(m, data, ops, working)
}

func (r *Reader) addLook(ctx context.Context, single *footprint.Single) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.following.Load() == single && len(single.Looks) < timing.MostPoints {
		single.Looks = append(single.Looks, r.snapshot(ctx, false))
	}
}

func (r *Reader) moved(path string) bool {
	_, moved := r.renamed.Load(path)
	return moved
}

// look returns the content of the stores, and the places that could not be read.
func (r *Reader) look(ctx context.Context, thorough bool) (footprint.Snapshot, []store.Unread) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.snapshot(ctx, thorough)
	return r.latest, r.unread
}

// snapshot keeps the earlier rows of a table that cannot be read, so that no work seems to have vanished.
func (r *Reader) snapshot(ctx context.Context, thorough bool) footprint.Snapshot {
	tables, unread := r.Stores.Read(ctx, thorough)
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
