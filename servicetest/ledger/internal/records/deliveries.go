package records

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/traffic"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Subscribed notes a subscription to any queue or topic.
func (r Recorder) Subscribed(sub wire.Subscription) {
	r.By.Subscriptions++
	r.Contact.Reads[sub.To] = true
	if !sub.Implicit && !sub.Groupless && !sub.IsPrivate() {
		r.Contact.Handlers[sub.To] = true
	}
	if sub.By != "" {
		r.Contact.Groups[wire.Subscription{To: sub.To, By: sub.By}] = true
	}
}

// SubscribedToSource notes that the subscription gets the test's messages.
func (r Recorder) SubscribedToSource(sub wire.Subscription) {
	c, by := &r.Contact, r.By
	if sub.Filter != "" && !slices.Contains(c.Filters, sub.Filter) {
		c.Filters = append(c.Filters, sub.Filter)
	}
	by.startup = cmp.Or(by.startup, timing.Since(r.config.Clock, by.Started))
	by.Ready = true
	if sub.Standby {
		return
	}
	by.Assigned = true
	if !by.severed.IsZero() {
		c.Reconnect, by.severed = max(c.Reconnect, timing.Since(r.config.Clock, by.severed)), time.Time{}
	}
	if !c.Subscribed {
		r.Touch()
	}
	c.Subscription, c.Subscribed = sub, true
	r.Note(by, "subscribed", "destination", r.config.Source.Name,
		"prefetch", strconv.Itoa(sub.Prefetch), "settled", strconv.FormatBool(sub.Settled))
}

// Delivered notes a delivery on a connection, which ends with ctx. tested is false for the program's other queues.
func (r Recorder) Delivered(ctx context.Context, d *wire.Delivery, numbers []string, tested bool) {
	r.delivered[sha256.Sum256(d.Body)], r.Contact.Fed[d.From] = true, true
	if traffic.HasPosition(d) {
		r.Contact.Offsets[d.At.Partition] = d.At.Offset
	} else if numbers != nil {
		r.inHand[d] = ctx
	}
	for _, n := range numbers {
		r.deliver(r.messages[n], d, tested)
	}
	r.messages.noteEach(numbers, r.By, "received", "redelivered", d.Redelivered)
	if d.Settled {
		r.Settle([]*wire.Delivery{d}, numbers, history.AutoAcked)
	}
}

// WasDelivered reports whether the program has got a message with a body.
func (r *Records) WasDelivered(body []byte) bool { return r.delivered[sha256.Sum256(body)] }

func (r Recorder) deliver(m *Message, d *wire.Delivery, tested bool) {
	r.Moved = r.now()
	if m.Owed == 0 && !m.Settled.IsZero() {
		m.Away = max(m.Away, r.Moved.Sub(m.Settled))
	}
	repeated := m.traffic.Deliver(d, traffic.Circumstances{Sent: m.Parcel.Body, Tested: tested, Struck: m.trial.Struck(), Held: m.Copies[d.At] != nil})
	if repeated {
		m.work.AttemptFailed()
	}
	if repeated && m.trial.Stalled > 0 { // the fault has begun, although its crash is still to come
		m.Redelivered = true
	}
	if traffic.HasPosition(d) {
		m.Copies[d.At], m.partition = r.By, d.At.Partition
	}
	m.DeliveredIn, r.By.Used = r.Current, true
	m.trial.strike.awaited--
	r.By.handler.Take(&m.work, r.Moved)
}

// Browsed notes that the program reads a record without a group, as it reads a changelog when it starts.
// No commit will follow, so such a record is no delivery. It may still be the retry of an unfinished message.
func (r Recorder) Browsed(d *wire.Delivery, numbers []string) {
	for _, n := range numbers {
		m := r.messages[n]
		m.traffic.CameBack(d, false)
		if m.Deliveries > 0 && bytes.Contains(d.Body, m.Body()) {
			m.browser = r.By
		}
		r.Moved = r.now()
	}
}

// Acknowledged notes an ack. publishes are those of the same transaction.
func (r Recorder) Acknowledged(ds []*wire.Delivery, numbers []string, publishes moment.Line) {
	r.messages.acknowledged(numbers, r.By)
	if numbers != nil {
		r.messages.noteLeftBehind(publishes, numbers)
	}
	r.Settle(ds, numbers, r.By.endingOfAck())
	r.messages.noteEach(numbers, r.By, "acknowledged")
	if r.By.StopsAtAck && !r.By.Stopping {
		r.By.Stopping = true
		r.By.Process.Signal(r.config.StopSignal, false)
	}
}

func (i *Instance) endingOfAck() history.Ending {
	if i.Stopping {
		return history.AckedStopping
	}
	return history.Acked
}

// noteLeftBehind marks the messages whose events a transaction commits, while it commits only the offsets of other partitions.
func (all messages) noteLeftBehind(publishes moment.Line, committed []string) {
	for _, p := range publishes {
		for _, n := range p.Numbers {
			m := all[n]
			covered := slices.ContainsFunc(committed, func(c string) bool { return all[c].partition == m.partition })
			if !covered && m.Owed > 0 {
				m.LeftBehind = true
			}
		}
	}
}

// GivenBack notes a reject or a requeue.
func (r Recorder) GivenBack(ds []*wire.Delivery, numbers []string, requeued bool) {
	r.By.handler.PutAway(numbers)
	if requeued {
		r.Settle(ds, nil, history.Unsettled)
	} else {
		r.Settle(ds, numbers, history.Rejected)
	}
	for _, n := range numbers {
		m := r.messages[n]
		m.work.AttemptFailed()
		if requeued {
			m.Requeued, m.Nacked = true, ds[0].Nacked
		} else {
			m.Rejections++
		}
	}
	r.messages.noteEach(numbers, r.By, "given_back", "requeued", strconv.FormatBool(requeued))
}

// Settle notes that deliveries have left the broker. The deliveries may belong to other messages too.
func (r Recorder) Settle(ds []*wire.Delivery, numbers []string, end history.Ending) {
	for _, d := range ds {
		delete(r.inHand, d)
	}
	for _, n := range numbers {
		m := r.messages[n]
		r.Moved = r.now()
		if m.Ending == history.Unsettled {
			r.Advanced = r.Moved
		}
		for _, d := range ds {
			delete(m.Copies, d.At)
		}
		m.Owed = max(len(m.Copies), m.Owed-1)
		m.Ending = m.traffic.Settle(ds, end)
		m.Settled, m.browser = r.Moved, nil
	}
}

// heldBy reports whether an instance that the function accepts has an unacknowledged copy.
func (m *Message) heldBy(accepts func(*Instance) bool) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(m.Copies)), accepts)
}
