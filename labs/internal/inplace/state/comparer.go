// Package state reads what the messages have left in the stores. The Comparer holds each message's rows against its
// footprint, and Totals follows what belongs to no single message. That decides a test in place. In an experiment it only
// tells the waits whether a message seems to be done.
package state

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/inplace/footprint"
	"github.com/mqlab/mqlab/labs/internal/run"
	"github.com/mqlab/mqlab/labs/internal/run/probes"
	"github.com/mqlab/mqlab/labs/internal/run/read"
	"github.com/mqlab/mqlab/labs/internal/store"
)

// Comparer compares each message's rows with the footprint.
type Comparer struct {
	*run.Parts
	Reader *Reader
	Counts bool // every difference counts, because the test has no probe

	usual     *footprint.Footprint // nil until the baseline run has settled
	coverage  *footprint.Coverage  // likewise
	gaps      []history.Gap        // that the baseline run has shown beside those two
	encrypted []string             // see history.State
	queue     store.Queue
	now       footprint.Snapshot
	unread    []store.Unread
	results   map[string]footprint.Result // by number
	at        probes.Epoch                // of now
	stages    map[int]stage               // by the number of finished parts
	reading   time.Duration               // in all looks
}

// Expect takes the number of a message that is about to be sent.
func (c *Comparer) Expect(number string) { c.Reader.expect(number) }

// Follow gives a single message a look before each of the program's changes, until it is called with nil.
func (c *Comparer) Follow(single *footprint.Single) { c.Reader.following.Store(single) }

// Latest returns the result of the latest look.
func (c *Comparer) Latest() footprint.Snapshot { return c.now }

// Look reads the stores. A thorough look includes the tables that have never changed.
func (c *Comparer) Look(ctx context.Context, thorough bool) footprint.Snapshot {
	defer func(began time.Time) { c.reading += timing.Since(c.Clock, began) }(c.Clock.Now())
	earlier, before := c.at, c.now
	now, unread := c.Reader.look(ctx, thorough)
	if ctx.Err() != nil {
		return c.now
	}
	c.now, c.unread, c.at = now, unread, c.Prober.Epoch()
	if c.usual == nil {
		return now
	}
	trials := read.Trials(c.Ledger)
	c.usual.Age(now, read.Numbers(trials[0].Messages), c.mayHaveAged(earlier, before))
	for _, m := range ledger.MessagesOf(trials) {
		c.results[m.Number] = c.usual.Compare(now, m.Number)
	}
	return now
}

// Refresh reads the tables that have changed before.
func (c *Comparer) Refresh(ctx context.Context) { c.Look(ctx, false) }

// Reading returns the time of all looks.
func (c *Comparer) Reading() time.Duration { return c.reading }

// mayHaveAged reports whether a clean-up, and not a fault, explains the rows that have vanished since a look.
func (c *Comparer) mayHaveAged(earlier probes.Epoch, before footprint.Snapshot) bool {
	latest := c.Prober.Retention.Latest
	if c.Prober.Retention.Wiped(c.at.Ahead, c.usual.Rows(before, latest), c.usual.Rows(c.now, latest)) {
		return false
	}
	// Beside a probe there is only one look for each fault, so a clean-up cannot be told from the fault.
	if !c.Counts && c.at.Ahead > earlier.Ahead {
		return true
	}
	return c.at.Strike == earlier.Strike && !read.Recovering(c.Ledger)
}

// HasStores reports whether the program has changed a database or a file.
func (c *Comparer) HasStores() bool {
	if len(c.now)+len(c.unread)+len(c.Reader.databases()) > 0 {
		return true
	}
	return slices.ContainsFunc(c.work(), func(m moment.Moment) bool { return c.unreadableFile(m).Place != "" })
}

// HasRows reports whether a message is known to leave rows of its own.
func (c *Comparer) HasRows() bool { return c.usual != nil && c.usual.Describe() != nil }

// Times returns how often each message has its footprint. While no rows can tell, a message counts once if the
// program has worked on it or has acknowledged it.
func (c *Comparer) Times(r *ledger.Records) history.Counts {
	counts, hasRows := r.Touched(), c.HasRows()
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

// Begun counts each message once that has a part of its footprint, if that matters for the verdict.
func (c *Comparer) Begun() history.Counts {
	counts := history.Counts{}
	for number, result := range c.results {
		if result.Begun && c.Counts {
			counts[number] = 1
		}
	}
	return counts
}

// Differs reports whether a message has left something other than its footprint.
func (c *Comparer) Differs(m *ledger.Message) bool {
	result := c.results[m.Number]
	return result.Begun && result.Differences != nil
}

// WorksOn reports whether a server holds work that counts.
func (c *Comparer) WorksOn(server string) bool {
	if !c.Counts {
		return false
	}
	first := read.Trials(c.Ledger)[0].Messages[0]
	return slices.ContainsFunc(c.now.Places(first.Number), func(p footprint.TableID) bool { return p.Store == server && !c.Exempt(p, "") })
}

// Exempt reports whether a column may differ, or with an empty column a whole table.
func (c *Comparer) Exempt(p footprint.TableID, column string) bool {
	if column != "" {
		return c.Test.Exempts(p.Name + "." + column)
	}
	if c.Test.Exempts(p.Name) || c.Test.Ignores(cmp.Or(p.Store, p.Name)) {
		return true
	}
	return c.inQueue(p) || probes.Name(c.Test.Events, p.Name)
}

func (c *Comparer) inQueue(p footprint.TableID) bool {
	return c.queue.Has(store.Table{Store: p.Store, Name: p.Name, Kind: c.now[p].Kind, References: c.now[p].References})
}

// Covers reports whether the comparison replaces the check for a missing write to a file or a server.
func (c *Comparer) Covers(target string) bool {
	file := footprint.TableID{Name: moment.General(target)}
	for p := range c.now {
		if p.Store == target || p == file {
			return c.Counts || c.Test.Exempts(cmp.Or(p.Store, p.Name))
		}
	}
	return false
}

// Complete adds what the stores show to the evidence about a message. It needs the lock.
func (c *Comparer) Complete(evidence *history.Message, m *ledger.Message, finished bool) {
	result, known := c.results[m.Number]
	if !known || m.Malformed {
		return
	}
	evidence.Begun, evidence.Differences = c.Differs(m), result.Differences
	if !c.Counts {
		evidence.Differences = slices.DeleteFunc(slices.Clone(result.Differences), c.usual.Ages)
	}
	if !finished && evidence.Place.Name == "" {
		evidence.Place.Name = c.aside(m)
	}
}

// KeepsAside reports whether the program keeps an unfinished message in a store. It needs the lock.
func (c *Comparer) KeepsAside(m *ledger.Message) bool {
	_, known := c.results[m.Number]
	return known && c.aside(m) != ""
}

// InTransit reads the stores, and reports whether a message is still in a table such as an inbox. It returns false if
// the test has a probe.
func (c *Comparer) InTransit(ctx context.Context, m *ledger.Message) bool {
	if !c.Counts || c.usual == nil || !c.usual.HasTransit() {
		return false
	}
	return c.usual.InTransit(c.Look(ctx, false), m.Number)
}

func (c *Comparer) aside(m *ledger.Message) string {
	return c.usual.Aside(c.now, footprint.Message{
		Number:  m.Number,
		Body:    cmp.Or(string(m.Body()), string(m.Parcel.Body)),
		InQueue: c.inQueue,
		Moved:   c.Reader.moved,
	})
}
