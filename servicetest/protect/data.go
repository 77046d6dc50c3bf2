// Package protect keeps a test from damaging the data on a server of --reach.
package protect

import (
	"context"
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/protect/harm"
)

// Data stops the program before a change that may damage the user's data.
type Data struct {
	Guard    *harm.Guard
	Ledger   *ledger.Ledger
	RealTime bool
}

// Temporary reports whether a server ends with the test, and so has the program's clock. Without --reach, that includes
// the program's own ports.
func (d *Data) Temporary(server string) bool {
	inside, _ := d.Guard.Sandbox.Holds(server)
	return inside
}

// Inspect kills the program if a change or a publish of an instance may do harm.
func (d *Data) Inspect(ctx context.Context, i *ledger.Instance, m moment.Moment, data []byte, ops []operation.Operation) {
	d.LearnReads(ctx)
	c := harm.Change{Moment: m, Data: data, Operations: ops}
	switch m.Verb {
	case moment.Send:
		c.Temporary = d.Temporary(m.Target)
	case moment.Publish:
		c.Temporary = true
	}
	d.Ledger.With(func(r *ledger.Records) {
		if !d.RealTime && mayHideExpiry(c) {
			r.Clocks.Opaque = m.Target
		}
		sent, atWork := len(r.Trials[0].Messages), i.Used && !i.Resting()
		c.First, c.InHand = sent == 1 && atWork, i.InHand()
		if i.Skewed {
			c.Phase = harm.Ahead
		} else if sent > 0 {
			c.Phase = harm.Working
		}
	})
	switch early, err := d.Guard.Check(ctx, c); {
	case err != nil:
		d.Ledger.With(func(r *ledger.Records) { r.Forbid(err) })
	case early != "":
		d.Ledger.With(func(r *ledger.Records) { r.Avert(d.Guard.Older.Hide(early), i) })
	}
}

// LearnReads learns the older rows of the SQLite databases that the program has read, which it may never change.
func (d *Data) LearnReads(ctx context.Context) {
	var paths []string
	d.Ledger.With(func(r *ledger.Records) { r.EachRead(func(path string) { paths = append(paths, path) }) })
	d.Guard.LearnFiles(ctx, paths)
}

func mayHideExpiry(c harm.Change) bool {
	if c.Temporary || c.Log {
		return false
	}
	return slices.ContainsFunc(c.Operations, operation.Operation.Opaque)
}
