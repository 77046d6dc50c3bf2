package state

import (
	"strings"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/internal/compare"
	"github.com/mqlab/mqlab/labs/internal/inplace/footprint"
)

// FindBlank looks for the work that a program has done for a truncated message. Half of a plain text may be a valid
// message, but half of a JSON or XML document never is.
func (c *Comparer) FindBlank(t *ledger.Trial, before footprint.Snapshot) {
	if !t.FaultKind().Truncates {
		return
	}
	c.Ledger.With(func(r *ledger.Records) {
		for _, m := range t.Messages {
			body := strings.TrimSpace(string(m.Parcel.Body))
			if !m.Malformed || strings.IndexAny(body, "{[<") != 0 {
				continue
			}
			if c.HasRows() {
				t.Blank = c.usual.Blank(before, c.now, footprint.Message{Number: m.Number, Body: body})
			} else {
				t.Blank = compare.BlankEvent(t.Unmarked, r.Trials[0].Unmarked, c.Profile.Events)
			}
		}
	})
}
