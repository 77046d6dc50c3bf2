package outcome

import (
	"slices"

	"github.com/mqlab/mqlab/gate/moment"
)

// value is the content of a column without its numbers and its noise.
type value struct {
	slot
	text string
}

func valueOf(r *row, column string) value {
	return value{firstSlot(r.place, column), moment.General(r.masked[column])}
}

// OnlyRecords reports whether some failed requests have left nothing but a record of their failure, such as an order in
// the state "cancelled". Such a row has a value that no message has at any time without a fault, whereas a request that
// was broken off leaves a value from along the way. It takes the differences from a reference with those requests and
// from one without them, and returns the latter. They are then only doubtful, because mqlab does not know what the value means.
func OnlyRecords(with, without []Difference, failed []string) (_ []Difference, ok bool) {
	without = slices.Clone(without)
	for i, left := range without {
		if left.Weight != Harmful {
			continue
		}
		mark, marked := markOf(left, with)
		if !marked || !slices.Contains(failed, left.Number) {
			return nil, false
		}
		without[i].Weight, without[i].Text = Doubtful, "a failed request has left a record that only a --probe can tell from work: "+mark.Text
	}
	return without, true
}

// markOf returns the unusual value of the rows that a request has left in a place. They must be its usual rows otherwise.
func markOf(left Difference, with []Difference) (mark Difference, found bool) {
	for _, d := range with {
		switch {
		case d.Number != left.Number, d.at.Place != left.at.Place:
		case d.Whole:
			return mark, false
		case d.unusual && !found:
			mark, found = d, true
		}
	}
	return mark, found
}
