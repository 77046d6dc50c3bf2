package work

import (
	"slices"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
)

// Handler follows which messages an instance works on.
type Handler struct {
	Ended     func() bool // reports whether the instance has ended
	Hand      []*Item     // delivered to the instance and not settled by it
	Delivered time.Time   // when the latest message came
	Last      string      // the latest change or ack
	Resting   bool        // a worker has had no job since it came to rest

	focus   []*Item // mentioned last
	pending []*Item // in the open transaction
}

func (h *Handler) runs() bool { return h != nil && !h.Ended() }

// Overlaps reports whether an earlier change has come from another instance that still runs. earlier may be nil.
func (h *Handler) Overlaps(earlier *Handler) bool { return earlier != h && earlier.runs() }

// Take notes a delivery.
func (h *Handler) Take(it *Item, now time.Time) {
	h.Hand = append(h.Hand, it)
	h.Delivered, h.Resting = now, false
}

// PutAway notes an ack or a refusal.
func (h *Handler) PutAway(numbers []string) {
	settled := func(it *Item) bool { return slices.Contains(numbers, it.Number) }
	h.Hand = slices.DeleteFunc(h.Hand, settled)
	h.focus = slices.DeleteFunc(h.focus, settled)
}

// Rest notes that a worker has finished with all its jobs.
func (h *Handler) Rest() {
	for _, it := range h.Hand {
		it.Work.Orphaned = h.Ended()
	}
	h.Hand, h.focus, h.Resting = nil, nil, true
}

// Subjects returns the messages of a trial that a moment works on: those that it mentions, or else those that were
// mentioned last, or else the oldest one in hand.
func (h *Handler) Subjects(m moment.Moment, mentioned []*Item, trial int) []*Item {
	found := ofTrial(mentioned, trial)
	if m.Provisional { // a page of a database also holds the messages that were stored earlier
		found = slices.DeleteFunc(found, func(it *Item) bool { return it.stored })
	}
	if len(found) > 0 {
		return found
	}
	if latest := ofTrial(h.focus, trial); latest != nil {
		return latest
	}
	inHand := ofTrial(h.Hand, trial)
	return inHand[:min(1, len(inHand))]
}

func ofTrial(items []*Item, trial int) (found []*Item) {
	for _, it := range items {
		if it.Trial == trial {
			found = append(found, it)
		}
	}
	return found
}

// Focus notes the messages that were mentioned last.
func (h *Handler) Focus(subjects []*Item) { h.focus = slices.Clone(subjects) }

// Changed notes what a write means for its subjects, and for the other messages of its transaction.
func (h *Handler) Changed(m moment.Moment, subjects []*Item, beforeTheStrike bool) {
	for _, it := range subjects {
		it.changed(m, h)
		if !slices.Contains(h.pending, it) {
			h.pending = append(h.pending, it)
		}
	}
	if m.Provisional {
		return
	}
	h.done(m, beforeTheStrike)
	if m.InTransaction {
		return
	}
	for _, it := range h.pending {
		it.stored = true
	}
	h.pending = nil
}

// done notes a change as the latest lasting change of the pending messages.
func (h *Handler) done(m moment.Moment, beforeTheStrike bool) {
	if m.Rest || m.Undoable {
		return
	}
	h.Last = m.Label()
	if beforeTheStrike {
		Began(h.pending, m)
	}
}

// Erred marks the messages that a failed write concerns.
func (h *Handler) Erred(subjects []*Item, trial int) {
	for _, it := range slices.Concat(subjects, h.pending) {
		acknowledged := it.acker != nil
		it.Work.Erred, it.Work.Late = !acknowledged, acknowledged
	}
	for _, it := range ofTrial(h.Hand, trial) {
		if !it.stored {
			it.Work.Erred = true
		}
	}
	h.pending = nil
}
