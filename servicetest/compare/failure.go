package compare

import (
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
)

// value is the content of a column without its numbers and its noise.
type value struct {
	slot
	text string
}

func valueOf(r *row, column string) value {
	text := r.masked[column]
	if len(text) <= longestShown { // a longer one is a document, and no state
		text = moment.General(text)
	}
	return value{firstSlot(r.place, column), text}
}

// OnlyRecords reports whether some failed requests have left nothing but a record of their failure, such as an order in
// the state "cancelled". It takes the differences from a reference with those requests and from one without them, and
// returns the latter. The records are then only doubtful, because mqlab does not know what their state means.
func OnlyRecords(with, without []Difference, failed []string) (_ []Difference, ok bool) {
	without = slices.Clone(without)
	for i, left := range without {
		if left.Weight != Harmful {
			continue
		}
		state, isRecord := left, left.unusual // an older row may change in nothing but its state
		if left.Whole && left.Surplus {
			state, isRecord = stateOfNewRow(left, with)
		}
		if !isRecord || !slices.Contains(failed, left.Number) {
			return nil, false
		}
		without[i].Weight, without[i].Record = Doubtful, true
		without[i].Text = "a failed request has left a row in a state that no other request has: " + state.Text
	}
	return without, true
}

// stateOfNewRow returns the value in which a row differs from that of a finished request, if no message has that value at
// any time without a fault. A request that was broken off leaves a value from along the way instead.
func stateOfNewRow(row Difference, with []Difference) (state Difference, found bool) {
	for _, d := range with {
		switch {
		case d.Number != row.Number, d.at.TableID != row.at.TableID:
		case d.Weight == Bookkeeping, d.empty: // the text of an error, or a time of payment that is missing
		case !d.unusual:
			return state, false
		case !found:
			state, found = d, true
		}
	}
	return state, found
}
