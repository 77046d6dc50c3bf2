package compare

import (
	"slices"
)

// mostCandidates bounds the search for the counterpart of a row.
const mostCandidates = 200

// pairUp gives each row of a the most similar row of b that has the same key or belongs to the same message.
func pairUp(a, b []*row) (pairs [][2]*row, onlyA, onlyB []*row) {
	type group struct {
		owner, text string
		untouched   bool
	}
	passes := []struct {
		applies func(*row) bool // to a row of a; nil for all
		groupOf func(*row) group
	}{
		{func(r *row) bool { return r.was != nil }, func(r *row) group { return group{text: r.Key} }},
		{nil, func(r *row) group { return group{owner: r.owner, text: r.text} }},
		{nil, func(r *row) group { return group{owner: r.owner, untouched: r.untouched} }},
	}
	onlyA, onlyB = slices.Clone(a), slices.Clone(b)
	for _, pass := range passes {
		groups, taken := map[group][]*row{}, map[*row]bool{}
		for _, y := range onlyB {
			groups[pass.groupOf(y)] = append(groups[pass.groupOf(y)], y)
		}
		onlyA = slices.DeleteFunc(onlyA, func(x *row) bool {
			candidates := groups[pass.groupOf(x)]
			if len(candidates) == 0 || pass.applies != nil && !pass.applies(x) {
				return false
			}
			i := closest(x, candidates)
			pairs, taken[candidates[i]] = append(pairs, [2]*row{x, candidates[i]}), true
			copy(candidates[1:], candidates[:i]) // removes it without moving the many rows behind it
			groups[pass.groupOf(x)] = candidates[1:]
			return true
		})
		onlyB = slices.DeleteFunc(onlyB, func(y *row) bool { return taken[y] })
	}
	return pairs, onlyA, onlyB
}

// closest returns the index of the first row that has the most in common with r.
func closest(r *row, others []*row) (best int) {
	if len(others) == 1 || r.text == others[0].text {
		return 0
	}
	most := -1
	for i, o := range others[:min(len(others), mostCandidates)] {
		if score := similarity(r, o); score > most {
			best, most = i, score
		}
	}
	return best
}

func similarity(a, b *row) (score int) {
	const equalColumn = 100 // outweighs the words that two values share
	for column, value := range a.masked {
		if value == b.masked[column] {
			score += equalColumn
			continue
		}
		x, y := a.tokensIn(column), b.tokensIn(column)
		for i := range min(len(x), len(y)) {
			if x[i].text == y[i].text {
				score++
			}
		}
	}
	return score
}

func (r *row) tokensIn(column string) []token {
	if r.tokens == nil {
		r.tokens = map[string][]token{}
	}
	if _, known := r.tokens[column]; !known {
		r.tokens[column] = tokensOf(r.masked[column])
	}
	return r.tokens[column]
}

// unmatched returns the rows that others lacks. Unless rows may repeat, equal ones count as often as they occur.
func unmatched(rows, others []*row, repeats bool) (rest []*row) {
	keyOf := func(r *row) string { return r.text }
	if !repeats && allOwned(rows, others) { // the child rows of two messages may differ only in their masked IDs
		keyOf = func(r *row) string { return r.owner + r.text }
	}
	counts := map[string]int{}
	for _, r := range others {
		counts[keyOf(r)]++
	}
	// Of equal rows, the one that no ID links to a message is the most likely to be left over.
	isUnowned := func(r *row) bool { return r.owner == "" }
	isOwned := func(r *row) bool { return r.owner != "" }
	matched := map[*row]bool{}
	for _, r := range append(slices.DeleteFunc(slices.Clone(rows), isUnowned), slices.DeleteFunc(slices.Clone(rows), isOwned)...) {
		matched[r] = counts[keyOf(r)] > 0
		if repeats {
			counts[keyOf(r)] = 1
		} else {
			counts[keyOf(r)]--
		}
	}
	return slices.DeleteFunc(slices.Clone(rows), func(r *row) bool { return matched[r] })
}

// allOwned reports whether each row belongs to a message. It is false for a shared row, or if a fault has broken a link.
func allOwned(a, b []*row) bool {
	unowned := func(r *row) bool { return r.owner == "" }
	return !slices.ContainsFunc(a, unowned) && !slices.ContainsFunc(b, unowned)
}
