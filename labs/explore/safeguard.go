package explore

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/gate/mock"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/operation"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/internal/harm"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/probe"
)

// safeguard keeps skipped time away from the user's data.
type safeguard struct {
	*shared
	time  Time        // nil: real time
	fence Fence       // may be nil
	guard *harm.Guard // nil if the stores are disposable

	servers    bool          // mqlab runs servers on the program's clock
	staysAhead bool          // the program has failed after a return to the real time
	aligned    time.Duration // the skipped time at the latest return
	setback    time.Duration // how far in the future a stored time may lie because of a return
}

func (e *Engine) newSafeguard(s *shared, earlier leftovers) *safeguard {
	g := &safeguard{shared: s, time: e.Time, fence: e.Fence, servers: len(e.Scenario.Test.Servers) > 0}
	if e.Time != nil && !e.Scenario.Test.Disposable {
		g.guard = harm.New(cmp.Or(e.began, e.Clock.Now()), func(text string) bool {
			return earlier.mention([]byte(text)) ||
				ledger.Read(s.ledger, func(r *ledger.Records) bool { return r.Matcher.FindEncoded([]byte(text)) != nil })
		})
	}
	s.ledger.Temporary = g.temporary
	return g
}

// temporary reports whether a server ends with the test.
func (g *safeguard) temporary(server string) bool {
	return strings.HasPrefix(server, mock.Prefix) || g.fence != nil && g.fence.Serves(server)
}

// takeStock looks at the user's database behind a probe. Rows without a message's number count as the user's.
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

// realign puts the next instances on the real clock, if a change was averted or if that is the safer clock.
func (g *safeguard) realign() {
	clocks := ledger.Read(g.ledger, func(r *ledger.Records) ledger.Clocks { return r.Clocks })
	switch {
	case clocks.Averted != "" && g.course.Averted == "":
		g.course.Averted, g.profile.Lag = clocks.Averted, min(g.profile.Lag, timing.OutboxWait)
		g.progress(Progress{Phase: Warning, Name: history.Averted(clocks.Averted)})
	case !g.returns():
		return
	case clocks.Stamped:
		g.setback = max(g.setback, min(g.course.Ahead-g.aligned, timing.Horizon(0)))
	}
	g.time.Reset()
	g.aligned = g.course.Ahead
	g.ledger.With(func(r *ledger.Records) { r.Clocks.Skewed, r.Clocks.Stamped = false, false })
}

// returns reports whether a program whose clock is ahead should get the real time at its next start. That is harmless
// if nothing remembers the skipped time, and it is necessary if the program uses the clock of one of the user's servers.
func (g *safeguard) returns() bool {
	return g.mode.ownClock() && !g.staysAhead && ledger.Read(g.ledger, func(r *ledger.Records) bool {
		c := &r.Clocks
		necessary := c.Expiring != nil || c.Opaque != "" || g.profile.Source.ChecksTime
		brief := !g.profile.Clock.Skips && g.course.Ahead-g.aligned < timing.DefaultPatience // the real time soon catches up
		return c.Skewed && (necessary || (brief || !c.Stamped) && !g.servers)
	})
}
