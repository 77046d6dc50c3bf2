package explore

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/mock"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/operation"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/internal/harm"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/probe"
)

// safeguard keeps skipped time away from the user's data.
type safeguard struct {
	*shared
	time  Time        // nil: real time
	fence Fence       // may be nil
	guard *harm.Guard // nil if the stores are disposable
}

func (e *Engine) newSafeguard(s *shared, earlier leftovers) *safeguard {
	g := &safeguard{shared: s, time: e.Time, fence: e.Fence}
	if e.Time != nil && !e.Scenario.Test.Disposable {
		g.guard = harm.New(cmp.Or(e.began, e.Clock.Now()), func(text string) bool {
			return earlier.mention([]byte(text)) ||
				ledger.Read(s.ledger, func(r *ledger.Records) bool { return r.Matcher.FindEncoded([]byte(text)) != nil })
		})
	}
	s.ledger.Inspect = g.inspect
	return g
}

// temporary reports whether a server ends with the test.
func (g *safeguard) temporary(server string) bool {
	return strings.HasPrefix(server, mock.Prefix) || g.fence != nil && g.fence.Serves(server)
}

// takeStock looks at the user's database behind a probe, before the program can add anything.
func (g *safeguard) takeStock(ctx context.Context, p labs.Probe) {
	if servers := probe.Addresses(p); g.guard != nil && servers != nil && !slices.ContainsFunc(servers, g.temporary) {
		g.guard.TakeStock(ctx, p)
	}
}

// inspect kills the program if a change of an instance may do harm.
func (g *safeguard) inspect(ctx context.Context, i *ledger.Instance, m moment.Moment, data []byte, ops []operation.Operation) {
	sends := m.Verb == moment.Send
	if g.time == nil || m.Datagram || sends && (g.temporary(m.Target) || m.Log) {
		return
	}
	c := harm.Change{Moment: m, Data: data, Operations: ops}
	opaque := slices.ContainsFunc(c.Operations, operation.Operation.Opaque)
	g.ledger.With(func(r *ledger.Records) {
		if opaque {
			r.Clocks.Opaque = m.Target
		}
		c.First = len(r.Trials[0].Messages) == 1 && i.Used && !i.Resting()
		if i.Skewed {
			c.Phase = harm.Ahead
		} else if len(r.Trials[0].Messages) > 0 {
			c.Phase = harm.Working
		}
	})
	if g.guard == nil {
		return
	}
	if change := g.guard.Check(ctx, c); change != "" {
		g.ledger.With(func(r *ledger.Records) { r.Avert(change, i) })
	}
}

// realign puts the next instances on the real clock, if a change was averted.
func (g *safeguard) realign() {
	var change string
	if g.ledger.With(func(r *ledger.Records) { change = r.Clocks.Averted }); change == "" || g.course.Averted != "" {
		return
	}
	g.course.Averted = change
	g.reset()
	g.progress(Progress{Phase: Warning, Name: history.Averted(change)})
}

// reset gives the machine's time to the programs that start from now on.
func (g *safeguard) reset() {
	g.time.Reset()
	g.ledger.With(func(r *ledger.Records) { r.Clocks.Skewed = false })
}
