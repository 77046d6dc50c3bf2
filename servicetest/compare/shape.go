package compare

import (
	"fmt"
	"slices"
)

// Shape describes what has changed between two looks at a run, without the values: each row that has come or gone, and the
// number of words that each value has lost and gained. Once a total has reached its cap, a message has another shape.
func (n Noise) Shape(s Stretch) (shape []string) {
	before, after := n.stateOf(s.From, s.To), n.stateOf(s.To, s.From)
	for _, p := range placesOf(s.From, s.To) {
		pairs, gone, come := pairUp(unmatched(before.rows[p], after.rows[p], false), unmatched(after.rows[p], before.rows[p], false))
		if len(gone)+len(come) > 0 {
			shape = append(shape, fmt.Sprint(p, " -", len(gone), " +", len(come)))
		}
		for _, pair := range pairs {
			for column, is := range pair[1].masked {
				if was := pair[0].masked[column]; was != is {
					shape = append(shape, fmt.Sprint(firstSlot(p, column), " -", wordsOnlyIn(was, is), " +", wordsOnlyIn(is, was)))
				}
			}
		}
	}
	slices.Sort(shape)
	return shape
}

// wordsOnlyIn counts the words of a value that another lacks.
func wordsOnlyIn(value, other string) (count int) {
	left := map[string]int{}
	for _, t := range tokensOf(other) {
		left[t.text]++
	}
	for _, t := range tokensOf(value) {
		if left[t.text]--; left[t.text] < 0 {
			count++
		}
	}
	return count
}
