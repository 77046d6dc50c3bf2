package experiment

import (
	"cmp"
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/judge"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/run"
	"github.com/mqlab/mqlab/servicetest/run/wait"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// chains is what the chains of a test share: their references, and their record so far.
type chains struct {
	test   *Test
	length atomic.Int32 // of the reference, in messages; 0 unless the test has chains and the judge is ready
	begun  atomic.Bool  // a chain has taken a second fault

	played, ready sync.Map // by the key of a script: a function for its prefixes, and those prefixes

	mu     sync.Mutex
	credit map[fault.Hazard]int // the faults that chains have cleared, less those that they have not
}

// allow lets the chains begin, unless each fault must have a world of its own. An archive keeps only such runs.
func (c *chains) allow(k run.Knowledge, faults int) {
	if !k.Setup.Replay && !k.Setup.Choice.All && c.test.Archive == nil {
		c.length.Store(int32(chainLength(faults, k.Loading, k.Sending, c.test.Scenario.Supply())))
	}
}

// chainLength returns the number of messages in the reference of chains, or 0 if chains would not pay. Each fault can
// save a start, and the reference may cost half of that. With a slow --send, a message takes about as long as a start.
func chainLength(faults int, start, sending time.Duration, supply int) int {
	const least, most = 2 * timing.Several, 10 * timing.Several
	affordable := int(time.Duration(faults) * start / 2 / max(sending, time.Nanosecond))
	if sending < timing.Tick { // a start may be too short to measure
		affordable = most
	}
	if length := min(affordable, most, cmp.Or(supply, most)); length >= least {
		return length
	}
	return 0
}

// scriptFor returns the script of a chain's reference; see judge.Judge.StepwiseScript.
func (c *chains) scriptFor(episodes []run.Recording) (_ run.Script, shared bool) {
	return c.test.judge.StepwiseScript(episodes, int(c.length.Load()))
}

func (c *chains) areAllowed() bool { return c.length.Load() > 0 }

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
