package source

import (
	"slices"
	"strings"
)

// Nearest returns a hint with the known words closest to word, like `; did you mean
// "before-ack"?`. If no word is close and the list is short, the hint lists all known words.
func Nearest(word string, known []string) string {
	found := Similar(word, known)
	if found == nil { // such as --dry for --dry-run
		found = slices.DeleteFunc(slices.Clone(known), func(k string) bool { return !strings.HasPrefix(word, k+"-") })
	}
	if len(found) > 0 {
		return `; did you mean "` + strings.Join(found[:min(3, len(found))], `" or "`) + `"?`
	}
	if len(known) > 0 && len(known) <= 24 {
		return "; choose from " + strings.Join(known, ", ")
	}
	return ""
}

// Similar returns the known words closest to word, or nil if no word is close.
func Similar(word string, known []string) []string {
	best, found := 1+max(2, len(word)/3), []string(nil)
	for _, k := range known {
		d := distance(strings.ToLower(word), strings.ToLower(k))
		tie := d == best && len(found) > 0
		switch {
		case d < best:
			best, found = d, []string{k}
		case tie && !slices.Contains(found, k):
			found = append(found, k)
		}
	}
	return found
}

// distance returns the Levenshtein distance in bytes. Known words are ASCII.
func distance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0] = i + 1
		for j := range len(b) {
			cost := diagonal
			if a[i] != b[j] {
				cost++
			}
			diagonal = row[j+1]
			row[j+1] = min(cost, row[j+1]+1, row[j]+1)
		}
	}
	return row[len(b)]
}
