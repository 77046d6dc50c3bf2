package page

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/report/timeline"
)

// fold picks up to limit cells of a long timeline. A single cell stands for each gap.
func fold(cells []cell, focus string, limit int) (kept []cell) {
	if len(cells) <= limit {
		return cells
	}
	keep := map[int]bool{-1: true}
	for _, i := range byInterest(cells, focus) {
		if len(keep) < limit {
			keep[i] = true
		}
	}
	for i, c := range cells {
		if alone := keep[i-1] && keep[i+1]; keep[i] || alone {
			kept = append(kept, c)
			continue
		}
		if keep[i-1] {
			kept = append(kept, cell{key: "gap"})
		}
		gap := &kept[len(kept)-1]
		gap.Omitted++
		gap.Text = "… " + plural(gap.Omitted, "more event")
	}
	return kept
}

// byInterest returns the positions of the notable cells, the most notable first.
func byInterest(cells []cell, focus string) []int {
	var faults, story, near, rest []int
	for i, c := range cells {
		switch {
		case c.Fault:
			faults, near = append(faults, i), append(near, i-1, i+1, i-2, i+2)
		case c.About == focus && c.Kind != "changed":
			story, near = append(story, i), append(near, i-1)
		case c.About == focus, c.Tone == timeline.Bad, c.Tone == timeline.Odd:
			rest = append(rest, i)
		}
	}
	return slices.Concat(faults, []int{len(cells) - 1}, story, near, rest)
}

// keyOf returns the same key for corresponding events of different designs and brokers.
func keyOf(e timeline.Event, lane, message int) string {
	if e.Fault {
		return fmt.Sprint("fault ", e.Tone) // a crash does not correspond to a hold
	}
	alike := map[string]string{"produced": "confirmed", "duplicate_skipped": "business_committed",
		"redelivered_skipped": "business_committed", "effect_repeated": "effect_done"}
	return fmt.Sprint(cmp.Or(alike[e.Kind], e.Kind), lane, message)
}

// align adds a column to a table of the given width. Cells with the same key share a row, as in a
// longest common subsequence. Aligning the faults outweighs all other cells.
func align(table [][]cell, cells []cell, width int) (wider [][]cell) {
	gain := func(i, j int) int {
		switch {
		case !slices.ContainsFunc(table[i], func(c cell) bool { return c.key == cells[j].key }):
			return -1
		case cells[j].Fault:
			return len(cells)
		}
		return 1
	}
	best := map[[2]int]int{} // the score of table[i:] and cells[j:]
	at := func(i, j int) int { return best[[2]int{i, j}] }
	for i := range slices.Backward(table) {
		for j := range slices.Backward(cells) {
			best[[2]int{i, j}] = max(at(i+1, j), at(i, j+1), at(i+1, j+1)+gain(i, j))
		}
	}
	for i, j := 0, 0; i < len(table) || j < len(cells); {
		switch both := i < len(table) && j < len(cells); {
		case both && at(i, j) == at(i+1, j+1)+gain(i, j):
			wider, i, j = append(wider, append(table[i], cells[j])), i+1, j+1
		case i < len(table) && at(i, j) == at(i+1, j):
			wider, i = append(wider, append(table[i], cell{})), i+1
		default:
			wider, j = append(wider, append(make([]cell, width), cells[j])), j+1
		}
	}
	return wider
}
