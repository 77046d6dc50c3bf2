package state

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/internal/inplace/footprint"
)

// FindQueue notes which records belong to a job queue. The first job must have come.
func (c *Comparer) FindQueue() {
	fetch := ledger.Read(c.Ledger, func(r *ledger.Records) []string { return r.Queue.Request })
	c.queue = footprint.Queue{Server: c.Profile.Jobs.Server, Fetch: fetch}
}

// Outlived notes the skipped time that the rows of the baseline run have lasted.
func (c *Comparer) Outlived(d time.Duration) { c.retention.lasted = d }

// Learn decides how each place that a message changes is compared. opening is the very first message.
func Learn(c *Comparer, t *Totals, sc *labs.Scenario, b footprint.Baseline, opening footprint.Single) {
	ties := c.ties(sc, b.Numbers[len(b.Numbers)-1])
	c.baseline, c.usual, c.results = &b, footprint.Learn(b), map[string]footprint.Result{}
	t.totals, t.uneven = footprint.Totals(b, ties)
	if len(c.Profile.Next) > 0 {
		t.totals = append(t.totals, footprint.Balanced(b, ties)...)
	}
	c.gaps, t.raced = footprint.Opening(opening, b, ties)
	c.coverage = c.usual.Cover(t.totals, t.uneven, ties.Queue)
	c.checkPath()
}

// Inherit takes over what the comparer of a finished run has learned.
func (c *Comparer) Inherit(from *Comparer) {
	c.queue, c.baseline, c.retention.lasted = from.queue, from.baseline, from.retention.lasted
	if c.baseline == nil {
		return
	}
	c.usual, c.results = footprint.Learn(*c.baseline), map[string]footprint.Result{}
	for _, p := range c.usual.Places() {
		c.Reader.stores.Follow(p.Store, p.Name)
	}
}

// Confirm holds the footprint against a message of a second instance, and reports whether it is confirmed.
func (c *Comparer) Confirm(ctx context.Context, m *ledger.Message) bool {
	if c.usual == nil {
		return false
	}
	c.usual.Confirm(c.Look(ctx, false), m.Number)
	return c.usual.Confirmed
}

// noteDrift takes a message without a fault, which shows the values that have changed for good.
func (c *Comparer) noteDrift(m *ledger.Message) {
	if c.usual != nil {
		c.usual.Drift(c.now, m.Number)
	}
}

func (c *Comparer) ties(sc *labs.Scenario, number string) footprint.Ties {
	named := func(p footprint.Place) bool { return names(sc.Test.Probes(), p) }
	// A probe that names no table, such as a URL or a view, may read any.
	readsAny := !slices.ContainsFunc(c.now.Places(number), named)
	probed := func(p footprint.Place) bool {
		if c.inQueue(p) {
			return false
		}
		return readsAny || named(p)
	}
	return footprint.Ties{Queue: c.Profile.Jobs.Server, Values: amountsIn(cmp.Or(sc.Message, sc.Send, sc.Request())), Probed: probed}
}

var amount = regexp.MustCompile(`^-?\d+(\.\d+)?$`)

func amountsIn(message string) (amounts []float64) {
	separates := func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(`"'\,:;=&()[]{}<>`, r) }
	for text := range strings.FieldsFuncSeq(message, separates) {
		if n, err := strconv.ParseFloat(text, 64); err == nil && amount.MatchString(text) {
			amounts = append(amounts, n)
		}
	}
	return amounts
}
