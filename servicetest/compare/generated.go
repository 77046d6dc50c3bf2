package compare

import (
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/sandbox/store"
)

// A generated value never repeats, whatever it looks like. This file recognizes those that looksGenerated does not: codes
// of letters, and values that do not split into words, such as binary UUIDs and salted hashes.

// wholeSlot stands for all tokens of a column.
func wholeSlot(p TableID, column string) slot {
	s := firstSlot(p, column)
	s.distance = -1
	return s
}

// neverRepeat reports whether some samples are equally long, all different, and unlike in most of their characters.
// A number may be an amount, and a single pair of words may be two states.
func neverRepeat(samples []sample) bool {
	length, seen := len(samples[0].plain), map[string]bool{}
	for _, x := range samples {
		for _, text := range []string{x.plain, x.varied} {
			_, isAmount := store.AmountOf(text)
			mayBeState := len(samples) == 1 && plainWord().MatchString(text)
			if isAmount || mayBeState || seen[text] || len(text) != length {
				return false
			}
			seen[text] = true
		}
		if 2*sameBytes(x.plain, x.varied) >= length {
			return false
		}
	}
	return length >= shortestID
}

func sameBytes(a, b string) (count int) {
	for i := range min(len(a), len(b)) {
		if a[i] == b[i] {
			count++
		}
	}
	return count
}

// wholeMask returns the mask for a column of generated values, unless masks for their tokens would do. A text must keep
// the words that all samples share.
func wholeMask(samples []sample) (m mask, needed bool) {
	first := samples[0].plain
	binary, shared, shapes := false, wordsOf(first), map[string]bool{}
	for _, x := range samples {
		for _, text := range []string{x.plain, x.varied} {
			words := wordsOf(text)
			binary = binary || isBinary([]byte(text))
			shared = slices.DeleteFunc(shared, func(word string) bool { return !slices.Contains(words, word) })
			shapes[wordToken().ReplaceAllString(text, "w")] = true
		}
	}
	if binary {
		shared = nil
	}
	return mask{kind: anID, lengths: []int{len(first)}, fixed: shared, random: true}, (binary || len(shapes) > 1) && neverRepeat(samples)
}

func wordsOf(value string) (words []string) {
	for _, t := range tokensOf(value) {
		words = append(words, t.text)
	}
	return words
}

// wholeMasks returns the masks of whole columns, and removes those columns and all samples of whole values.
func wholeMasks(samples map[slot][]sample) map[slot]mask {
	masks := map[slot]mask{}
	for s, values := range samples {
		if s != wholeSlot(s.TableID, s.column) || s.column == bytesColumn {
			continue
		}
		if m, needed := wholeMask(values); needed {
			masks[s] = m
		}
	}
	maps.DeleteFunc(samples, func(s slot, _ []sample) bool {
		_, isCovered := masks[wholeSlot(s.TableID, s.column)]
		return isCovered || s.distance < 0
	})
	return masks
}

// coversWhole reports whether the whole value of a column is a generated ID, and keeps it for the check of IDs.
func (m masker) coversWhole(r *row, column string) bool {
	s, text := wholeSlot(r.place, column), r.Values[column]
	whole, isMasked := m.masks[s]
	if !isMasked || !slices.Contains(whole.lengths, len(text)) || m.isPlaceholder(r, column, text) {
		return false
	}
	if slices.ContainsFunc(whole.fixed, func(word string) bool { return !strings.Contains(text, word) }) {
		return false
	}
	r.ids = append(r.ids, marked[string]{s, column, text})
	return true
}

// isPlaceholder reports whether a text in the place of a generated ID is none, because it also stands in other runs: in the
// snapshot, or in the references on their way.
func (m masker) isPlaceholder(r *row, column, text string) bool {
	isSaved := r.untouched || strings.Contains(r.was[column], text)
	return isSaved || m.passing[value{firstSlot(r.place, column), text}]
}

// RandomValue is a value that has passed for a random ID.
type RandomValue struct{ Place, Digest string }

// RandomValues lists those of a run, each once. One that another run has too is a placeholder.
func (n Noise) RandomValues(got *Changes) (values []RandomValue) {
	seen := map[RandomValue]bool{}
	s := n.stateOf(got, got)
	for _, p := range got.Tables.ids() {
		for _, r := range s.rows[p] {
			for _, id := range r.ids {
				v := RandomValue{p.with(id.slot.column), digestOf([]byte(id.value))}
				if n.masks[id.slot].random && !seen[v] {
					seen[v], values = true, append(values, v)
				}
			}
		}
	}
	return values
}
