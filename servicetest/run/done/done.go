// Package done tells the waits whether a message seems to be done. It learns which rows a message usually leaves, and
// looks for them in the stores. A wrong answer costs time, but decides no verdict: that is left to package compare.
package done

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/done/footprint"
	"github.com/mqlab/mqlab/servicetest/run/probes"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Tracker holds each message's rows against the footprint.
type Tracker struct {
	Test    *scenario.Test
	Profile *history.Profile
	Clock   timing.Clock
	Ledger  *ledger.Ledger
	Prober  *probes.Prober
	*Reader

	usual   *footprint.Footprint // nil until the survey has settled
	queue   store.Queue
	now     footprint.Snapshot
	unread  []store.Unread
	results map[string]footprint.Result // by number
	at      probes.Epoch                // of now
	stages  map[int]stage               // by the number of finished parts
	reading time.Duration               // in all looks
}

// Latest returns the result of the latest look.
func (c *Tracker) Latest() footprint.Snapshot { return c.now }

// Look reads the stores. A thorough look includes the tables that have never changed.
func (c *Tracker) Look(ctx context.Context, thorough bool) footprint.Snapshot {
	defer func(began time.Time) { c.reading += timing.Since(c.Clock, began) }(c.Clock.Now())
	earlier, before := c.at, c.now
	now, unread := c.look(ctx, thorough)
	if ctx.Err() != nil {
		return c.now
	}
	c.now, c.unread, c.at = now, unread, c.Prober.Epoch()
	if c.usual == nil {
		return now
	}
	trials := ledger.Trials(c.Ledger)
	c.usual.Age(now, ledger.Numbers(trials[0].Messages), c.mayHaveAged(earlier, before))
	for _, m := range ledger.MessagesOf(trials) {
		c.results[m.Number] = c.usual.Compare(now, m.Number)
	}
	return now
}

// Refresh reads the tables that have changed before.
func (c *Tracker) Refresh(ctx context.Context) { c.Look(ctx, false) }

// Reading returns the time of all looks.
func (c *Tracker) Reading() time.Duration { return c.reading }

// mayHaveAged reports whether a clean-up, and not a fault, explains the rows that have vanished since a look.
func (c *Tracker) mayHaveAged(earlier probes.Epoch, before footprint.Snapshot) bool {
	latest := c.Prober.Retention.Latest
	if c.Prober.Retention.Wiped(c.at.Ahead, c.usual.Rows(before, latest), c.usual.Rows(c.now, latest)) {
		return false
	}
	return c.at.Strike == earlier.Strike && !ledger.Recovering(c.Ledger)
}

// HasStores reports whether the program has changed a database or a file.
func (c *Tracker) HasStores() bool {
	if len(c.now)+len(c.unread)+len(c.Stores.Databases()) > 0 {
		return true
	}
	return slices.ContainsFunc(c.Profile.One, c.changesBinaryFile)
}

// changesBinaryFile reports whether a step changes a binary file that all messages share, which the stores pass over.
func (c *Tracker) changesBinaryFile(m moment.Moment) bool {
	isWork := m.Changes() && !c.Profile.Bookkeeping(m)
	shared := m.Numbers == nil && !m.Provisional && !m.Commits()
	return isWork && shared && c.Stores.IsBinaryFile(m.Target)
}

// hasRows reports whether a message is known to leave rows of its own.
func (c *Tracker) hasRows() bool { return c.usual != nil && c.usual.HasRows() }

// Count reads the stores. It returns how often each message seems to have been done, and 1 in begun for a part of that.
func (c *Tracker) Count(ctx context.Context) (times, begun history.Counts) {
	if c.hasRows() {
		c.Refresh(ctx)
	}
	begun = history.Counts{}
	for number, result := range c.results {
		if result.Begun {
			begun[number] = 1
		}
	}
	return ledger.Read(c.Ledger, c.times), begun
}

// times counts a message once if the program has worked on it or has acknowledged it, for as long as no rows can tell.
func (c *Tracker) times(r *ledger.Records) history.Counts {
	counts, hasRows := r.Touched(), c.hasRows()
	for _, m := range ledger.MessagesOf(r.Trials) {
		switch {
		case hasRows:
			counts[m.Number] = c.results[m.Number].Times
		case m.Ending.Discarded(), m.Optional:
			counts[m.Number] = 0
		case m.Ending != history.Unsettled, m.Work.Writes > 0:
			counts[m.Number] = 1
		}
	}
	maps.DeleteFunc(counts, func(_ string, times int) bool { return times == 0 })
	return counts
}

// WorksOn reports whether a server holds work that counts.
func (c *Tracker) WorksOn(server string) bool {
	first := ledger.Trials(c.Ledger)[0].Messages[0]
	return slices.ContainsFunc(c.now.Places(first.Number), func(p footprint.TableID) bool { return p.Store == server && !c.Exempt(p, "") })
}

// Exempt reports whether a column may differ, or with an empty column a whole table.
func (c *Tracker) Exempt(p footprint.TableID, column string) bool {
	if column != "" {
		return c.Test.Exempts(p.Name + "." + column)
	}
	if c.Test.Exempts(p.Name) || c.Test.Ignores(cmp.Or(p.Store, p.Name)) {
		return true
	}
	return c.inQueue(p) || probes.Name(c.Test.Events, p.Name)
}

func (c *Tracker) inQueue(p footprint.TableID) bool {
	return c.queue.Has(store.Table{Store: p.Store, Name: p.Name, Kind: c.now[p].Kind, References: c.now[p].References})
}

// KeepsAside reports whether the program keeps an unfinished message in a store. It needs the lock.
func (c *Tracker) KeepsAside(m *ledger.Message) bool {
	_, known := c.results[m.Number]
	return known && c.usual.IsAside(c.now, footprint.Message{
		Number:  m.Number,
		Body:    cmp.Or(string(m.Body()), string(m.Parcel.Body)),
		InQueue: c.inQueue,
		Moved:   c.moved,
	})
}

// InTransit reads the stores, and reports whether a message is still in a table such as an inbox.
func (c *Tracker) InTransit(ctx context.Context, m *ledger.Message) bool {
	if c.usual == nil || !c.usual.HasTransit() {
		return false
	}
	return c.usual.InTransit(c.Look(ctx, false), m.Number)
}
