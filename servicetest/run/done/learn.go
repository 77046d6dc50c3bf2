package done

import (
	"context"

	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/done/footprint"
)

// NoteQueue takes the job queue of a worker. That of a service is known only after the footprint.
func (c *Tracker) NoteQueue(q store.Queue) {
	if c.Profile.Source.Jobs {
		c.queue = q
	}
}

// Learn takes what the survey has shown.
func (c *Tracker) Learn(b footprint.Baseline) {
	c.usual, c.results = footprint.Learn(b), map[string]footprint.Result{}
}

// HasLearned reports whether there is a footprint.
func (c *Tracker) HasLearned() bool { return c.usual != nil }

// Save encodes what the tracker has learned, or returns nil.
func (c *Tracker) Save() ([]byte, error) {
	if c.usual == nil {
		return nil, nil
	}
	return c.usual.Save()
}

// Load takes the result of Save in an earlier run.
func (c *Tracker) Load(data []byte) (err error) {
	if data == nil {
		return nil
	}
	if c.usual, err = footprint.Load(data, c.Exempt); err != nil {
		return err
	}
	c.results = map[string]footprint.Result{}
	for _, p := range c.usual.Places() {
		c.Stores.Follow(p.Store, p.Name)
	}
	return nil
}

// Confirm holds the footprint against a message of a second instance.
func (c *Tracker) Confirm(ctx context.Context, m *ledger.Message) {
	if c.usual != nil {
		c.usual.Confirm(c.Look(ctx, false), m.Number)
	}
}
