// Package digits finds the numbers in a text. It is many times as fast as a regular expression, and the texts may be large.
package digits

import "iter"

// Runs yields the beginning and the end of each run of at least some digits.
func Runs[T string | []byte](text T, least int) iter.Seq2[int, int] {
	isDigit := func(i int) bool { return text[i]-'0' <= 9 }
	least = max(1, least)
	return func(yield func(from, to int) bool) {
		for i := least - 1; i < len(text); i += least { // no such run fits between two steps
			if !isDigit(i) {
				continue
			}
			from := i
			for from > 0 && isDigit(from-1) {
				from--
			}
			for i < len(text) && isDigit(i) {
				i++
			}
			if i-from >= least && !yield(from, i) {
				return
			}
		}
	}
}

// All returns each run of at least some digits.
func All(text string, least int) (runs []string) {
	for from, to := range Runs(text, least) {
		runs = append(runs, text[from:to])
	}
	return runs
}
