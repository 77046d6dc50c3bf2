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
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/harm"
	"github.com/mqlab/mqlab/labs/internal/store"
)

// safeguard keeps the test from damaging the user's data.
type safeguard struct {
	*shared
	time  Time  // nil: real time
	fence Fence // may be nil
	guard *harm.Guard

	ownBroker  bool          // the broker ends with the test
	servers    bool          // mqlab runs servers on the program's clock
	staysAhead bool          // the program has failed after a return to the real time
	aligned    time.Duration // the skipped time at the latest return
	setback    time.Duration // how far in the future a stored time may lie because of a return
}

func (e *Engine) newSafeguard(s *shared, earlier leftovers, stores *store.Stores) *safeguard {
	g := &safeguard{shared: s, time: e.Time, fence: e.Fence, servers: len(e.Scenario.Test.Servers) > 0, ownBroker: !e.Setup.Broker.Adopted}
	ours := func(text string) bool {
		return earlier.mention([]byte(text)) ||
			ledger.Read(s.ledger, func(r *ledger.Records) bool { return r.Matcher.FindEncoded([]byte(text)) != nil })
	}
	g.guard = harm.New(harm.Config{
		Began: cmp.Or(e.began, e.Clock.Now()), Ours: ours, Message: e.Scenario.Templates(), Locate: stores.Locate,
		Disposable: e.Scenario.Test.Disposable, State: e.state, Warn: s.warnLater,
	})
	s.older, s.ledger.Temporary, s.ledger.HideOlder = g.guard.Older, g.temporary, g.guard.Older.HideMoment
	return g
}

// temporary reports whether a server ends with the test.
func (g *safeguard) temporary(server string) bool {
	return strings.HasPrefix(server, mock.Prefix) || g.fence != nil && g.fence.Serves(server)
}

// inspect kills the program if a change or a publish of an instance may do harm.
func (g *safeguard) inspect(ctx context.Context, i *ledger.Instance, m moment.Moment, data []byte, ops []operation.Operation) {
	c := harm.Change{Moment: m, Data: data, Operations: ops}
	c.Temporary = m.Verb == moment.Send && g.temporary(m.Target) || m.Verb == moment.Publish && g.ownBroker
	opaque := !c.Temporary && !m.Log && slices.ContainsFunc(ops, operation.Operation.Opaque)
	g.ledger.With(func(r *ledger.Records) {
		if opaque && g.time != nil {
			r.Clocks.Opaque = m.Target
		}
		c.First, c.InHand = len(r.Trials[0].Messages) == 1 && i.Used && !i.Resting(), i.InHand()
		if i.Skewed {
			c.Phase = harm.Ahead
		} else if len(r.Trials[0].Messages) > 0 {
			c.Phase = harm.Working
		}
	})
	switch early, err := g.guard.Check(ctx, c); {
	case err != nil:
		g.ledger.With(func(r *ledger.Records) { r.Forbid(err) })
	case early != "":
		g.ledger.With(func(r *ledger.Records) { r.Avert(g.older.Hide(early), i) })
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
