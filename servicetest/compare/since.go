package compare

import (
	"slices"

	"github.com/mqlab/mqlab/sandbox/store"
)

// Stretch is a part of a run, between two looks. From is nil if it begins with the run.
type Stretch struct{ From, To *Changes }

// Changes returns what the run has written in the stretch.
func (s Stretch) Changes() *Changes {
	if s.From == nil {
		return s.To
	}
	written := *s.To
	written.Began, written.Tables = s.From.Ended, Tables{}
	for p, t := range s.To.Tables {
		earlier := s.From.Tables[p].After
		if t.Metadata == nil {
			t.After = store.Without(t.After, earlier)
		} else { // events are only ever added
			from := min(len(earlier), len(t.After))
			t.After, t.Metadata = t.After[from:], t.Metadata[from:]
		}
		written.Tables[p] = t
	}
	return &written
}

// EqualAfter reports whether two runs are equal at the end of a stretch, and have written the same in it. In the whole of a
// long run, a wrong time would pass for a right one, and an earlier repetition of an event would make up for a loss.
func (n Noise) EqualAfter(reference, got Stretch) bool {
	if len(n.Compare(reference.To, got.To, nil)) > 0 {
		return false
	}
	if got.From == nil {
		return true
	}
	return !slices.ContainsFunc(n.Compare(reference.Changes(), got.Changes(), nil), func(d Difference) bool {
		isSharedRow := d.Whole && d.Number == "" && d.Event() == "" // a timer may have touched it in only one of the stretches
		return !isSharedRow
	})
}

// Written names the places that have got new rows or values between two looks at a run. A clean-up or an expiry only
// removes rows.
func Written(before, after *Changes) (places []string) {
	lasting := func(rows []store.Row) []store.Row {
		return slices.DeleteFunc(slices.Clone(rows), func(r store.Row) bool { return r.Expires })
	}
	for _, p := range after.Tables.ids() {
		if store.Without(lasting(after.Tables[p].After), before.Tables[p].After) != nil {
			places = append(places, p.Name)
		}
	}
	return slices.Compact(places)
}
