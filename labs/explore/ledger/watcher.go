package ledger

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/internal/operation"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// Watcher turns the calls of the proxy and the tracer into the moments of an instance. It is a
// wire.Watcher, and takes the instance's output.
type Watcher struct {
	ledger   *Ledger
	instance *Instance
}

// Watcher returns the watcher of an instance. With nil, the moments belong to the latest instance.
func (l *Ledger) Watcher(i *Instance) Watcher { return Watcher{ledger: l, instance: i} }

// by returns the watched instance. The result is nil if no instance has started.
func (w Watcher) by(r *Records) *Instance { return cmp.Or(w.instance, r.Latest()) }

// Subscribed notes whether the program is ready for the test's messages.
func (w Watcher) Subscribed(sub wire.Subscription) {
	ready, err := w.ledger.Ready(sub)
	w.ledger.With(func(r *Records) {
		c, by := &r.Contact, w.by(r)
		// Only traced processes use the ports of an instance, so a stray connection elsewhere does not count.
		if by == nil || w.instance == nil && r.Proxy.Outsider() {
			c.Refused = launch.ErrOutsider
			return
		}
		by.Subscriptions++
		c.Reads[sub.To] = true
		r.deliveries.consumes[sub.To] = r.deliveries.consumes[sub.To] || !sub.Vanishes && !sub.Groupless
		switch {
		case err != nil:
			c.Refused = err
		case !w.ledger.Source.Subscribes():
		case !ready:
			c.Elsewhere = cmp.Or(c.Elsewhere, sub.To)
		default:
			r.subscribed(sub, by)
		}
	})
}

// subscribed notes a subscription to the source.
func (r *Records) subscribed(sub wire.Subscription, by *Instance) {
	c := &r.Contact
	if sub.Filter != "" && !slices.Contains(c.Filters, sub.Filter) {
		c.Filters = append(c.Filters, sub.Filter)
	}
	by.startup = cmp.Or(by.startup, timing.Since(r.config.Clock, by.Started))
	if by.Ready = true; sub.Standby {
		return
	}
	if by.Assigned = true; !by.severed.IsZero() {
		c.Reconnect, by.severed = max(c.Reconnect, timing.Since(r.config.Clock, by.severed)), time.Time{}
	}
	if !c.Subscribed {
		r.Touch()
	}
	c.Subscription, c.Subscribed = sub, true
	r.Note(by, "subscribed", "destination", r.config.Source.Name,
		"prefetch", strconv.Itoa(sub.Prefetch), "settled", strconv.FormatBool(sub.Settled))
}

// Refused keeps the first reason, which may cause the later reasons.
func (w Watcher) Refused(why error) {
	w.ledger.With(func(r *Records) { r.Contact.Refused = cmp.Or(r.Contact.Refused, why) })
}

// MayPublish makes the watcher a wire.Forewarned.
func (w Watcher) MayPublish(queue string) {
	w.ledger.With(func(r *Records) { r.Contact.Publisher = r.Contact.Publisher || queue != w.ledger.Source.Name })
}

// Missing notes that the program expects the tested queue to exist.
func (w Watcher) Missing(name string) {
	w.ledger.With(func(r *Records) { r.Contact.Missing = r.Contact.Missing || name == w.ledger.Source.Name })
}

// Delivered never fails: a struck program cannot read the message anyway, and the proxy must
// go on reading until the broker has confirmed the end of the connection.
func (w Watcher) Delivered(ctx context.Context, d *wire.Delivery) error {
	numbers, tested := w.about(d), w.ledger.Source.Is(d.From) || slices.Contains(w.ledger.Inputs, d.From)
	if numbers == nil {
		w.ledger.With(func(r *Records) { r.deliveries.screen(d, w.by(r)) })
	}
	if !w.ledger.Source.Subscribes() {
		if numbers != nil {
			w.Refused(fmt.Errorf("the program reads its own events from %s; name that queue or topic with --queue or --topic", d.From))
		}
		return nil
	}
	if !tested && Read(w.ledger, func(r *Records) bool { return r.deliveries.browsed(d, numbers, w.by(r)) }) {
		return nil
	}
	if numbers == nil && tested {
		w.ledger.With(func(r *Records) { r.Contact.Others++ })
	}
	err := w.pass(ctx, moment.Moment{Verb: moment.Delivery, Numbers: numbers, Within: d.From}, func(r *Records, by *Instance) error {
		r.deliveries.delivered(d, numbers, by, tested)
		if numbers != nil && !hasPosition(d) {
			r.deliveries.inHand[d] = ctx
		}
		if d.Settled {
			r.deliveries.settle([]*wire.Delivery{d}, numbers, history.AutoAcked)
		}
		return nil
	})
	if err != nil && d.Settled {
		w.ledger.With(func(r *Records) { r.deliveries.settle(nil, numbers, history.AutoAcked) })
	}
	return nil
}

// Acknowledged forwards an ack unless a fault strikes before it.
func (w Watcher) Acknowledged(
	ctx context.Context, ds []*wire.Delivery, sent []wire.Publication, forward func() error,
) error {
	numbers := w.about(ds...)
	w.inspect(ctx, sent)
	events, publishes := w.publishes(sent)
	ack := moment.Moment{Verb: moment.Ack, Numbers: numbers}
	for _, p := range publishes {
		ack.With = union(ack.With, []string{p.Target})
	}
	if len(ds) > 0 {
		ack.Within = ds[0].From
	}
	return w.pass(ctx, ack, func(r *Records, by *Instance) error {
		if err := forward(); err != nil {
			return err
		}
		r.publications.publish(events, publishes, by)
		r.messages.acknowledged(numbers, by)
		r.messages.noteLeftBehind(publishes, numbers)
		r.Contact.Transacts = r.Contact.Transacts || sent != nil
		end := history.Acked
		if by.Stopping {
			end = history.AckedStopping
		}
		r.deliveries.settle(ds, numbers, end)
		r.messages.noteEach(numbers, by, "acknowledged")
		return nil
	})
}

// GivenBack notes a reject or a requeue.
func (w Watcher) GivenBack(ds []*wire.Delivery, again bool) error {
	m := moment.Refusal(again)
	m.Numbers = w.about(ds...)
	return w.pass(context.Background(), m, func(r *Records, by *Instance) error {
		if by.desk.putAway(m.Numbers); again {
			r.deliveries.settle(ds, nil, history.Unsettled)
			for _, n := range m.Numbers {
				r.messages[n].Requeued = true
			}
		} else {
			r.deliveries.settle(ds, m.Numbers, history.Rejected)
			for _, n := range m.Numbers {
				r.messages[n].Rejections++
			}
		}
		for _, n := range m.Numbers {
			r.messages[n].attemptFailed()
		}
		r.messages.noteEach(m.Numbers, by, "given_back", "requeued", strconv.FormatBool(again))
		return nil
	})
}

// Published makes one moment of a batch, because the broker gets all of its messages or none.
func (w Watcher) Published(ctx context.Context, sent []wire.Publication) error {
	if !w.inspect(ctx, sent) {
		return errStruck
	}
	sent, publishes := w.publishes(sent)
	if sent == nil {
		return nil
	}
	m := moment.Moment{Verb: moment.Publish, Target: sent[0].To, Unconfirmed: sent[0].Unconfirmed}
	for _, p := range publishes {
		m.Numbers = append(m.Numbers, p.Numbers...)
	}
	w.awaitCallers(ctx)
	m.About, m.Late = m.Numbers, w.hold(ctx, m)
	err := w.pass(ctx, m, func(r *Records, by *Instance) error {
		r.publications.publish(sent, publishes, by)
		return nil
	})
	if errors.Is(err, wire.ErrLoseConfirm) { // the broker has the messages
		return err
	}
	why := "the connection broke"
	if errors.Is(err, wire.ErrRefuse) {
		why = "the broker refused it"
	}
	w.ledger.With(func(r *Records) {
		for i, p := range sent {
			if by := w.by(r); err != nil && by != nil && !by.Killed {
				r.publications.unsent(p, publishes[i], why, by)
			}
		}
	})
	return err
}

// NotTaken takes back publications; see wire.Witness.
func (w Watcher) NotTaken(sent []wire.Publication, why string) {
	sent, publishes := w.publishes(sent)
	w.ledger.With(func(r *Records) {
		for i, p := range sent {
			if by := w.by(r); by != nil {
				r.publications.retract(p, publishes[i])
				r.publications.unsent(p, publishes[i], why, by)
			}
		}
	})
}

// Complained keeps the broker's objection; see wire.Witness.
func (w Watcher) Complained(why string) {
	w.ledger.With(func(r *Records) {
		if by := w.by(r); by != nil {
			r.Current.Complaint = why
			r.Note(by, "refused", "reason", why)
		}
	})
}

// Changed is called by the tracer before each lasting change.
func (w Watcher) Changed(ctx context.Context, m moment.Moment, data []byte) {
	var ops []operation.Operation
	w.ledger.With(func(r *Records) { m, ops = w.by(r).decoder.describe(m, data) })
	if w.ledger.Inspect != nil {
		w.ledger.Inspect(ctx, Read(w.ledger, w.by), m, data, ops)
	}
	routine := Read(w.ledger, func(r *Records) (poll bool) {
		if m.Verb == moment.Push {
			return r.callers.replies(m, data, w.by(r))
		}
		r.keepLead(m, data)
		r.noteThreads(m, w.by(r))
		m, poll = r.mode.change(r, m, data, w.by(r))
		if r.Queue.Requests++; w.ledger.Temporary == nil || m.Verb != moment.Send || !w.ledger.Temporary(m.Target) {
			r.Clocks.note(m, data, ops, w.by(r))
		}
		return poll && r.Current.strike.passed == "" // an ack may look like a poll
	})
	if routine {
		return
	}
	w.awaitCallers(ctx)
	m = w.ledger.HideOlder(m.Hidden(w.ledger.Hide))
	m.Late = w.hold(ctx, m)
	w.keepStep(ctx, m)
	hit, _ := w.attempt(ctx, m, func(r *Records, by *Instance) error { // a killed thread does not continue
		r.worked(m, by, changed)
		r.Current.changed(m, by)
		return nil
	})
	if hit {
		w.awaitFollowers(ctx)
	}
}

// Withhold lets a program fetch all messages of a trial at once; see wire.Pacer.
func (w Watcher) Withhold() bool {
	var t *Trial
	var s strike
	w.ledger.With(func(r *Records) { t, s = r.Current, r.Current.strike })
	if !s.batching {
		return false
	}
	select {
	case <-s.sent: // this response may be older than the last message
		w.ledger.With(func(*Records) { t.strike.batching = false })
	case <-w.ledger.Clock.After(timing.WithholdFor):
	}
	return true
}

// Write takes the instance's output.
func (w Watcher) Write(b []byte) (int, error) {
	w.ledger.With(func(r *Records) {
		by, outputs := w.by(r), r.Current.Output
		step := r.Current.Timeline.Step(by.ID)
		outputs[step] = cmp.Or(outputs[step], &launch.Tail{})
		outputs[step].Write(b) //nolint:errcheck // never fails
		by.Output.Write(b)     //nolint:errcheck // as above
		if r.Current.Struck() && !by.Retiring {
			r.Current.Reaction.Write(b) //nolint:errcheck // as above
		}
	})
	return len(b), nil
}

func (w Watcher) mentioned(data []byte, labels string) []string {
	return Read(w.ledger, func(r *Records) []string { return r.mentioned(data, labels) })
}

// about returns the numbers of the test's messages among the deliveries.
func (w Watcher) about(ds ...*wire.Delivery) (numbers []string) {
	for _, d := range ds {
		numbers = append(numbers, w.mentioned(wire.Unzipped(d.Body), d.ID+" "+d.Labels)...)
	}
	return numbers
}

// publishes returns the publications that the user does not ignore, and a moment for each.
func (w Watcher) publishes(sent []wire.Publication) (events []wire.Publication, all moment.Line) {
	for _, p := range sent {
		body := wire.Unzipped(p.Body)
		numbers := w.mentioned(body, p.Labels)
		w.ledger.With(func(r *Records) {
			if r.Contact.Published = true; numbers == nil && w.ledger.Leftover != nil {
				r.publications.sent[sha256.Sum256(body)] = true
			}
		})
		if exchange, _, _ := strings.Cut(p.To, "/"); w.ledger.Ignores(p.To) || w.ledger.Ignores(exchange) {
			continue
		}
		events, all = append(events, p), append(all, moment.Moment{Verb: moment.Publish, Target: p.To, Numbers: numbers})
	}
	return events, all
}
