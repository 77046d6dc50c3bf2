package state

import (
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/inplace/footprint"
)

// findBlank looks for the work that a program has done for a truncated message. Half of a plain text may be a valid
// message, but half of a JSON or XML document never is.
func (c *Comparer) findBlank(t *ledger.Trial, before footprint.Snapshot) {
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
				t.Blank = blankEvent(t.Unmarked, r.Trials[0].Unmarked, c.Profile.Events)
			}
		}
	})
}

// blankEvent describes an event without a number at a destination whose events otherwise all have one, or returns "".
func blankEvent(unmarked, usuallyUnmarked, marked history.Events) string {
	for _, to := range slices.Sorted(maps.Keys(unmarked)) {
		if marked[to] > 0 && usuallyUnmarked[to] == 0 {
			return "an event without an ID went to " + to
		}
	}
	return ""
}
