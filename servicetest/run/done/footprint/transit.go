package footprint

import "slices"

// transit returns the tables in which a message has rows only while the program works on it.
func (b Baseline) transit() (places []TableID) {
	for _, single := range b.Singles {
		for _, look := range single.Looks {
			for _, p := range inOrder(look) {
				stays := func(s Single) bool { return s.after()[p].own[s.Number] != nil }
				passes := look[p].own[single.Number] != nil && !slices.ContainsFunc(b.Singles, stays)
				if passes && !b.Exempt(p, "") && !slices.Contains(places, p) {
					places = append(places, p)
				}
			}
		}
	}
	return places
}

// HasTransit reports whether a message passes through any table.
func (f *Footprint) HasTransit() bool { return len(f.transit) > 0 }

// InTransit reports whether a message is still in a table that it should only pass through.
func (f *Footprint) InTransit(s Snapshot, number string) bool { return s.rows(number, f.transit) > 0 }
