package records

import (
	"slices"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/work"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// This file chooses the writes and publishes that a fault delays, so that an early ack can overtake them.

// Holds is the state of such a fault.
type Holds struct {
	Length timing.Hold
	Active bool // only a single moment is held at a time

	behind bool            // a message that has fallen behind is held too
	done   map[string]bool // the names that have been held; each name is held once
}

// holdsFor returns the holds that suit a program.
func holdsFor(p *history.Profile) Holds {
	return Holds{Length: timing.HoldOf(p), behind: p.Source.DetachedAcks, done: map[string]bool{}}
}

// heldMessage is a message of the fault's batch.
type heldMessage struct {
	*work.Item
	Partition wire.Partition
	Open      bool // the program has yet to settle it
}

// Begin returns the index of the message for which a moment is held, or -1, and the least length of the hold.
func (h *Holds) Begin(m moment.Moment, batch []heldMessage) (held int, least time.Duration) {
	earlier := len(h.done)
	if h.Active || earlier >= timing.MostHolds {
		return -1, 0
	}
	held, name := h.choose(m, batch)
	if held < 0 || h.done[name] {
		return -1, 0
	}
	if !batch[held].Open { // no ack is left to overtake the moment
		return -1, 0
	}
	h.Active, h.done[name] = true, true
	if m.Verb == moment.Publish {
		return held, h.Length.Publish(earlier)
	}
	return held, h.Length.Write(earlier, m.Provisional)
}

// choose holds a moment for the first message that another one follows in its partition, or for a message that has
// fallen behind in its partition. No commit can pass the last message of a partition.
func (h *Holds) choose(m moment.Moment, batch []heldMessage) (held int, name string) {
	first := firstFollowed(batch)
	i := slices.IndexFunc(batch, func(o heldMessage) bool { return slices.Contains(m.Numbers, o.Number) })
	if i < 0 || i == first {
		return first, m.Name()
	}
	if h.behind && slices.ContainsFunc(followers(batch, i), heldMessage.Mentioned) {
		return i, "behind: " + m.Name()
	}
	return -1, ""
}

func firstFollowed(batch []heldMessage) int {
	for i := range batch {
		if followers(batch, i) != nil {
			return i
		}
	}
	return 0
}

// followers returns the later messages of a batch that share the partition of message i, or are undelivered.
func followers(batch []heldMessage, i int) (later []heldMessage) {
	for _, o := range batch[i+1:] {
		if o.Partition == batch[i].Partition || o.Deliveries == 0 {
			later = append(later, o)
		}
	}
	return later
}
