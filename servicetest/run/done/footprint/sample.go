package footprint

// Sample holds the rows of a life cycle that has not come to its end.
type Sample map[TableID]trace

// Sample returns the rows of a message.
func (s Snapshot) Sample(number string) Sample {
	sample := Sample{}
	for _, p := range s.Places(number) {
		sample[p] = s[p].traceOf(number)
	}
	return sample
}

// Resembles reports whether a sample agrees with two models wherever those agree with each other.
func (f *Footprint) Resembles(got, a, b Sample) bool {
	for p, pt := range f.parts {
		switch {
		case a[p].rows != b[p].rows, pt.also != nil, pt.ages && got[p].rows == 0:
			continue
		case got[p].rows != a[p].rows:
			return false
		}
		for column := range pt.values {
			if usual := a[p].values[column]; usual == b[p].values[column] && usual != got[p].values[column] {
				return false
			}
		}
	}
	return true
}
