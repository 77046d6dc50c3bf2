package footprint

// Reveals reports whether a table that was partial in an earlier snapshot now shows all its rows.
func (s Snapshot) Reveals(earlier Snapshot) bool {
	for p, t := range s {
		if earlier[p].Partial && !t.Partial {
			return true
		}
	}
	return false
}
