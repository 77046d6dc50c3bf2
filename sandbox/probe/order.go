package probe

// InOrder returns the messages that the rows of a probe show, in the order of their first mentions.
func (m *Matcher) InOrder(rows []string) (numbers []string) {
	seen := map[string]bool{}
	for _, row := range rows {
		for _, n := range m.occurrences([]byte(row)) {
			if !seen[n] {
				numbers, seen[n] = append(numbers, n), true
			}
		}
	}
	return numbers
}
