package state

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/internal/inplace/footprint"
	"github.com/mqlab/mqlab/labs/internal/run/probes"
	"github.com/mqlab/mqlab/labs/internal/store"
)

// FindQueue notes which records belong to a job queue. The first job must have come.
func (c *Comparer) FindQueue() {
	fetch := ledger.Read(c.Ledger, func(r *ledger.Records) []string { return r.Queue.Request })
	c.queue = store.Queue{Server: c.Profile.Jobs.Server, Fetch: fetch}
}

// learn decides how each place that a message changes is compared.
func (l *Footprint) learn(b footprint.Baseline) {
	c, t := l.Comparer, l.Totals
	ties := c.ties(b.Numbers[len(b.Numbers)-1])
	c.usual, c.results = footprint.Learn(b), map[string]footprint.Result{}
	t.totals, t.uneven = footprint.Totals(b, ties)
	if len(c.Profile.Next) > 0 {
		t.totals = append(t.totals, footprint.Balanced(b, ties)...)
	}
	c.gaps, t.raced = footprint.Opening(l.opening, b, ties)
	c.coverage = c.usual.Cover(t.totals, t.uneven, ties.Queue)
	c.checkPath()
}

// Save encodes what the comparer has learned, or returns nil.
func (c *Comparer) Save() ([]byte, error) {
	if c.usual == nil {
		return nil, nil
	}
	return c.usual.Save()
}

// Load takes the result of Save in an earlier run.
func (c *Comparer) Load(data []byte) (err error) {
	c.FindQueue()
	if data == nil {
		return nil
	}
	c.usual, err = footprint.Load(data, footprint.Baseline{Exempt: c.Exempt, Hide: c.Hide.Value})
	if err != nil {
		return err
	}
	c.results = map[string]footprint.Result{}
	for _, p := range c.usual.Places() {
		c.Reader.stores.Follow(p.Store, p.Name)
	}
	return nil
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

func (c *Comparer) ties(number string) footprint.Ties {
	sc := c.Scenario
	named := func(p footprint.TableID) bool { return probes.Name(sc.Test.Probes(), p.Name) }
	// A probe that names no table, such as a URL or a view, may read any.
	readsAny := !slices.ContainsFunc(c.now.Places(number), named)
	probed := func(p footprint.TableID) bool {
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
