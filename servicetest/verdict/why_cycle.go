package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

const guardStates = "let each message change only the states that may precede it, and keep or retry a message that comes too early"

// The causes that only a life cycle can have.
var (
	outOfOrder = &cause{
		word:    "out-of-order",
		outcome: evidence.Lost,
		reason:  "its messages were finished in the order %s, and the result is not that of the usual order",
		advice:  guardStates,
	}
	collided = outOfOrder.with("two of its messages were handled at once, and the result is not that of the usual order",
		"check the state and change it in one statement or under a lock, and keep or retry a message that comes too early")
	markerDeleted = &cause{
		word:    "marker-deleted",
		outcome: evidence.Duplicated,
		reason:  "a later message deletes its row in %s times",
		advice:  "keep the row by which a duplicate is recognized, and only change its state",
	}
)

// whyDisordered returns how the order of its messages has changed the end of a life cycle, or nil.
func (v *view) whyDisordered(m *history.Message) *diagnosis {
	switch {
	case m.Ending.Discarded(), m.Optional: // that explains the result better than any order
		return nil
	case v.trial.FaultKind() == fault.Collide:
		return collided.plain()
	case slices.IsSorted(m.Sequence):
		return nil
	}
	return outOfOrder.detailed(strings.ReplaceAll(strings.Trim(fmt.Sprint(m.Sequence), "[]"), " ", ", "))
}

// whyMisplaced is whyDisordered for a life cycle that lacks nothing, and has left something else in a store.
func (v *view) whyMisplaced(m *history.Message) *diagnosis {
	left, d := m.Differences[0], v.whyDisordered(m)
	if d == nil || v.trial.FaultKind().Hazard != fault.Order || left.Event() != "" {
		return nil
	}
	var revived []string
	for _, row := range m.Differences {
		if row.Whole && row.Surplus && row.Event() == "" && !slices.Contains(revived, row.Place) {
			revived = append(revived, row.Place)
		}
	}
	if v.State.Undone && slices.Contains(revived, left.Place) {
		d.cause = d.with(d.reason, "let a deletion leave a mark in "+strings.Join(revived, " and in ")+
			", also if it finds nothing there, and let no other message store what is marked")
	}
	return d
}

// deletedMarker returns the table of a life cycle's first row, if the handler of a later message deletes that row.
func deletedMarker(one moment.Line) (table string) {
	arrivals := 0
	for _, m := range one {
		switch inserted, inserts := strings.CutPrefix(m.Operation, "INSERT INTO "); {
		case m.Arrives():
			arrivals++
		case m.Numbers == nil, m.Relayed: // not the handler's own row
			continue
		case inserts:
			table = cmp.Or(table, inserted)
		case m.Operation == "DELETE FROM "+table && arrivals > 1:
			return table
		}
	}
	return ""
}
