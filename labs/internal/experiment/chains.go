package experiment

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/internal/experiment/judge"
	"github.com/mqlab/mqlab/labs/internal/run"
	"github.com/mqlab/mqlab/labs/internal/run/wait"
)

// chains is what the chains of a test share: their references, and their record so far.
type chains struct {
	test    *Test
	allowed atomic.Bool // the test wants chains, and the judge is ready
	begun   atomic.Bool // a chain has taken a second fault

	played, ready sync.Map // by the key of a script: a function for its prefixes, and those prefixes

	mu     sync.Mutex
	credit map[fault.Hazard]int // the faults that chains have cleared, less those that they have not
}

// wantsChains is false if each fault must have a world of its own. An archive keeps only such runs.
func (t *Test) wantsChains() bool {
	setup := &t.known.Setup
	return !setup.Replay && !setup.Choice.All && t.Archive == nil
}

// prefixes plays a reference once. If that fails, it has no prefixes, and the experiments meet any lasting error again.
func (c *chains) prefixes(ctx context.Context, s run.Script) judge.Prefixes {
	t, key := c.test, s.Key()
	once, _ := c.played.LoadOrStore(key, onceValues(func() (prefixes judge.Prefixes, _ error) {
		got, err := t.paces.perform(s.Pace, "", func(pace wait.Pace) (run.Recording, error) {
			s.Pace = pace
			return t.pool.perform(ctx, task{perform: func(ctx context.Context, w run.World) (run.Recording, error) {
				return run.Stepwise(ctx, w, t.references.known, s)
			}})
		})
		if err == nil {
			prefixes = t.judge.PrefixesOf(got)
		}
		c.ready.Store(key, prefixes)
		return prefixes, nil
	}))
	prefixes, _ := once.(func() (judge.Prefixes, error))() // never fails
	return prefixes
}

// peek is prefixes for a reference that has been played already.
func (c *chains) peek(s run.Script) (_ judge.Prefixes, ready bool) {
	found, ready := c.ready.Load(s.Key())
	prefixes, _ := found.(judge.Prefixes)
	return prefixes, ready
}

func (c *chains) count(h fault.Hazard, cleared bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if cleared {
		c.credit[h]++
	} else {
		c.credit[h]--
	}
}

// admits reports whether a fault may follow another. A cleared fault saves about as much time as any other wastes, so a
// hazard stays out of the chains while they have failed more often than not.
func (c *chains) admits(f plan.Fault) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return !f.NeedsFreshWorld() && c.credit[f.Halt.Kind().Hazard] >= 0
}
