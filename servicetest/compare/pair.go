package compare

import (
	"slices"
)

// mostCandidates bounds the search for the counterpart of a row.
const mostCandidates = 200

// pairUp gives each row of a the most similar row of b that has the same key or belongs to the same message.
func pairUp(a, b []*row) (pairs [][2]*row, onlyA, onlyB []*row) {
	sameRow := func(x, y *row) bool { return x.was != nil && x.Key == y.Key }
	sameText := func(x, y *row) bool { return x.text == y.text && x.owner == y.owner }
	sameOwner := func(x, y *row) bool { return x.owner == y.owner && x.untouched == y.untouched }
	onlyA, onlyB = slices.Clone(a), slices.Clone(b)
	for _, fits := range []func(x, y *row) bool{sameRow, sameText, sameOwner} {
		onlyA = slices.DeleteFunc(onlyA, func(x *row) bool {
			candidates := slices.DeleteFunc(slices.Clone(onlyB), func(y *row) bool { return !fits(x, y) })
			if len(candidates) == 0 {
				return false
			}
			best := candidates[closest(x, candidates)]
			pairs, onlyB = append(pairs, [2]*row{x, best}), slices.DeleteFunc(onlyB, func(y *row) bool { return y == best })
			return true
		})
	}
	return pairs, onlyA, onlyB
}

// closest returns the index of the first row that has the most in common with r.
func closest(r *row, others []*row) (best int) {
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
		x, y := tokensOf(value), tokensOf(b.masked[column])
		for i := range min(len(x), len(y)) {
			if x[i].text == y[i].text {
				score++
			}
		}
	}
	return score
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
