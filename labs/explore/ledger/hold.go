package ledger

import (
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs/explore/timing"
)

// holds is the state of a fault that slows writes or publishes.
type holds struct {
	length timing.Hold
	behind bool            // a message that has fallen behind is held too
	done   map[string]bool // the names that have been held; each name is held once
	active bool
}

// hold delays a write or a publish while the program's other threads run on. It reports whether
// the message of that moment was acknowledged in the meantime.
func (w Watcher) hold(ctx context.Context, m moment.Moment) (overtaken bool) {
	var (
		t     *Trial
		held  *Message
		least time.Duration
		by    *Instance
		proxy Proxy
	)
	w.ledger.With(func(r *Records) {
		t, by, proxy = r.Current, w.by(r), r.Proxy
		held, least = t.beginHold(m)
	})
	if held == nil {
		return false
	}
	if m.Verb == moment.Publish { // the program's writes go on meanwhile
		defer wire.Stall(ctx)()
	}
	clock := w.ledger.Clock
	began := clock.Now()
	var still timing.Stillness
	timing.Until(ctx, clock, least+timing.BusyHold, func() bool {
		idle, alone := by.Process.Idle()
		gone := proxy.Drained(ctx) != nil
		overtaken = Read(w.ledger, func(*Records) bool { return !held.open() })
		blocked := alone && m.Verb != moment.Publish // a held publish stops no thread
		return overtaken || gone || blocked || still.Lasts(idle) && timing.Since(clock, began) > least
	})
	w.ledger.With(func(r *Records) { t.strike.holds.active, r.Advanced = false, clock.Now() })
	return overtaken
}

// beginHold returns the message for which a moment is held, or nil, and the length of the hold.
func (t *Trial) beginHold(m moment.Moment) (*Message, time.Duration) {
	h := &t.strike.holds
	held, name := t.heldFor(m)
	if nothingToOvertake := held == nil || !held.open(); nothingToOvertake || h.done[name] {
		return nil, 0
	}
	earlier := len(h.done)
	h.active, h.done[name] = true, true
	if m.Verb == moment.Publish {
		return held, h.length.Publish(earlier)
	}
	return held, h.length.Write(earlier, m.Provisional)
}

// heldFor returns the message for which the fault holds a moment, or nil: the first message that another
// message follows in its partition, or a message that has fallen behind in its partition. No commit can
// pass the last message of a partition, and only a single write is held at a time.
func (t *Trial) heldFor(m moment.Moment) (held *Message, name string) {
	h, wanted := &t.strike.holds, t.Fault.Halt.Slow
	if m.Verb == moment.Publish {
		wanted = t.Fault.Halt.SlowPublish && !t.killsInFlight()
	}
	waiting := wanted && t.strike.reached != nil && len(t.Line) > 0
	full := h.active || len(h.done) >= timing.MostHolds
	if !waiting || full {
		return nil, ""
	}
	ours := t.Messages[t.Fed:]
	i := slices.IndexFunc(ours, func(o *Message) bool { return slices.Contains(m.Numbers, o.Number) })
	first := max(0, slices.IndexFunc(ours, func(o *Message) bool { return o.followers(ours) != nil }))
	switch {
	case i < 0 || i == first:
		return ours[first], m.Name()
	case h.behind && slices.ContainsFunc(ours[i].followers(ours), func(o *Message) bool { return len(o.work) > 0 }):
		return ours[i], "behind: " + m.Name()
	}
	return nil, ""
}

// followers returns the later messages of a batch that share the message's partition, or are undelivered.
func (m *Message) followers(batch []*Message) (later []*Message) {
	for _, o := range batch[slices.Index(batch, m)+1:] {
		if o.partition == m.partition || o.Deliveries == 0 {
			later = append(later, o)
		}
	}
	return later
}
