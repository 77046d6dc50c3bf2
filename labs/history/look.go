package history

import (
	"maps"
	"time"
)

// Look is a reading of a probe. A look holds counts, and never the probe's rows.
type Look struct {
	Time  time.Time `json:"time,omitzero"`
	Probe int       `json:"probe,omitempty"` // the index in Setup.Probes
	// Changed holds the counts that differ from the probe's previous look.
	Changed Counts `json:"changed,omitempty"`
	Failed  bool   `json:"failed,omitempty"` // the counts of the previous look still hold
}

// Counts says how often a probe shows each message, by number.
type Counts map[string]int

// ChangedSince returns the counts that differ from earlier counts, or nil.
func (c Counts) ChangedSince(earlier Counts) (changed Counts) {
	for _, counts := range []Counts{c, earlier} {
		for number := range counts {
			if c[number] == earlier[number] {
				continue
			}
			if changed == nil {
				changed = Counts{}
			}
			changed[number] = c[number]
		}
	}
	return changed
}

// CountsAfter returns the counts of a probe after the first looks of the test.
func (h *History) CountsAfter(looks, probe int) Counts {
	counts := Counts{}
	for _, look := range h.Looks[:looks] {
		if look.Probe == probe {
			maps.Copy(counts, look.Changed)
		}
	}
	maps.DeleteFunc(counts, func(_ string, times int) bool { return times == 0 })
	return counts
}
