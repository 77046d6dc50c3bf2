package ledger

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/records"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/requests"
)

// Subscribed notes whether the program is ready for the test's messages.
func (w Watcher) Subscribed(sub wire.Subscription) {
	ready, err := w.ledger.Ready(sub)
	w.with(func(r recorder) {
		if w.outsider(r) {
			r.Contact.Refused = launch.ErrOutsider
			return
		}
		r.Subscribed(sub)
		switch {
		case err != nil:
			r.Contact.Refused = err
		case !w.ledger.Source.Subscribes():
		case ready:
			r.SubscribedToSource(sub)
		case sub.To == w.ledger.Source.Name:
			r.Contact.Elsewhere, r.Contact.OtherGroup = sub.To, sub.By
			if sub.Standby && w.ledger.Source.Commits { // the proxy gives that group no partition
				r.Contact.Handlers[history.InGroup(sub.To, sub.By)] = true
			}
		case !sub.Implicit:
			r.Contact.Elsewhere = cmp.Or(r.Contact.Elsewhere, sub.To)
		}
	})
}

// outsider reports whether the connection may come from another program.
func (w Watcher) outsider(r recorder) bool {
	if w.instance != nil { // only traced processes use the ports of an instance
		return false
	}
	return r.By == nil || r.Proxy.Outsider()
}

// Remark keeps a tap's first remark; see wire.Remark.
func (w Watcher) Remark(text string) {
	w.ledger.With(func(r *Records) { r.Contact.Remark = cmp.Or(r.Contact.Remark, text) })
}

// Refused keeps the first reason, which may cause the later reasons.
func (w Watcher) Refused(why error) {
	w.ledger.With(func(r *Records) { r.Contact.Refused = cmp.Or(r.Contact.Refused, why) })
}

// MayPublish makes the watcher a wire.Forewarned.
func (w Watcher) MayPublish(queue string) {
	if queue != w.ledger.Source.Name {
		w.ledger.With(func(r *Records) { r.Contact.Publisher = true })
	}
}

// Missing notes that the program expects the tested queue to exist.
func (w Watcher) Missing(name string) {
	if name == w.ledger.Source.Name {
		w.ledger.With(func(r *Records) { r.Contact.Missing = true })
	}
}

// Delivered never fails: a struck program cannot read the message anyway, and the proxy must
// go on reading until the broker has confirmed the end of the connection.
func (w Watcher) Delivered(ctx context.Context, d *wire.Delivery) error {
	numbers := w.about(d)
	if w.ledger.Source.Subscribes() {
		w.deliver(ctx, d, numbers)
	} else if numbers != nil {
		w.Refused(fmt.Errorf("the program reads its own events from %s; name that queue or topic with --queue or --topic", d.From))
	}
	return nil
}

func (w Watcher) deliver(ctx context.Context, d *wire.Delivery, numbers []string) {
	tested := w.ledger.Source.Is(d.From) || slices.Contains(w.ledger.Inputs, d.From)
	if d.Groupless && !tested {
		w.with(func(r recorder) { r.Browsed(d, numbers) })
		return
	}
	if tested && numbers == nil {
		w.with(func(r recorder) { r.Contact.Others++ })
	}
	delivery := moment.Moment{Verb: moment.Delivery, Numbers: numbers, Within: d.From}
	_, err := w.pass(ctx, delivery, func(r recorder) { r.Delivered(ctx, d, numbers, tested) })
	if err != nil && d.Settled {
		w.with(func(r recorder) { r.Settle(nil, numbers, history.AutoAcked) })
	}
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
		ack.With = requests.Union(ack.With, []string{p.Target})
	}
	if len(ds) > 0 {
		ack.Within = ds[0].From
	}
	_, err := w.try(ctx, ack, func(r recorder) error {
		if err := forward(); err != nil {
			return err
		}
		if sent != nil {
			r.Contact.Transacts = true
		}
		r.Published(events, publishes)
		r.Acknowledged(ds, numbers, publishes)
		return nil
	})
	return err
}

// GivenBack notes a reject or a requeue.
func (w Watcher) GivenBack(ds []*wire.Delivery, again bool) error {
	m := moment.Refusal(again)
	m.Numbers = w.about(ds...)
	_, err := w.pass(context.Background(), m, func(r recorder) { r.GivenBack(ds, m.Numbers, again) })
	return err
}

// Published makes one moment of a batch, because the broker gets all of its messages or none.
func (w Watcher) Published(ctx context.Context, sent []wire.Publication) error {
	if !w.inspect(ctx, sent) {
		return records.ErrStruck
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
	_, err := w.try(ctx, m, func(r recorder) error {
		if wire.CallerOf(ctx).Forsaken() { // the eviction may have come while the publish was held
			return net.ErrClosed
		}
		r.Published(sent, publishes)
		return nil
	})
	if err == nil || errors.Is(err, wire.ErrLoseConfirm) { // the broker has the messages
		return err
	}
	why := "the connection broke"
	if errors.Is(err, wire.ErrRefuse) {
		why = "the broker refused it"
	}
	w.with(func(r recorder) {
		if !r.Alive() {
			return
		}
		for i, p := range sent {
			r.NotSent(p, publishes[i].Numbers, why)
		}
	})
	return err
}

// NotTaken takes back publications; see wire.Witness.
func (w Watcher) NotTaken(sent []wire.Publication, why string) {
	sent, publishes := w.publishes(sent)
	w.with(func(r recorder) {
		if r.By == nil {
			return
		}
		for i, p := range sent {
			r.Retract(p, publishes[i].Numbers)
			r.NotSent(p, publishes[i].Numbers, why)
		}
	})
}

// Staged notes publications that wait for a commit; see wire.Staged.
func (w Watcher) Staged(transaction any, sent []wire.Publication) {
	for _, p := range slices.DeleteFunc(slices.Clone(sent), w.ignores) {
		numbers := w.mentioned(wire.Unzipped(p.Body), p.Labels)
		w.with(func(r recorder) { r.StagedPublish(transaction, p.To, numbers) })
	}
}

// Concluded notes a commit or a rollback; see wire.Concluded.
func (w Watcher) Concluded(transaction any) {
	w.with(func(r recorder) { r.Concluded(transaction) })
}

// Complained keeps the broker's objection; see wire.Witness.
func (w Watcher) Complained(why string) {
	w.ledger.With(func(r *Records) {
		if by := w.by(r); by != nil {
			r.Complained(why)
			r.Note(by, "refused", "reason", why)
		}
	})
}

func (w Watcher) mentioned(data []byte, labels string) []string {
	return ask(w, func(r recorder) []string { return r.Mentioned(data, labels) })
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
		numbers := ask(w, func(r recorder) []string { return r.Publishing(body, p.Labels) })
		if w.ignores(p) {
			continue
		}
		events, all = append(events, p), append(all, moment.Moment{Verb: moment.Publish, Target: p.To, Numbers: numbers})
	}
	return events, all
}

func (w Watcher) ignores(p wire.Publication) bool {
	exchange, _, _ := strings.Cut(p.To, "/")
	return w.ledger.Ignores(p.To) || w.ledger.Ignores(exchange)
}

// inspect shows publications to Config.Inspect, and reports whether they may still go out.
func (w Watcher) inspect(ctx context.Context, sent []wire.Publication) bool {
	if w.ledger.Inspect == nil {
		return true
	}
	by := Read(w.ledger, w.by)
	if by == nil {
		return true
	}
	for _, p := range sent {
		body := wire.Unzipped(p.Body)
		w.ledger.Inspect(ctx, by, moment.Moment{Verb: moment.Publish, Target: p.To, Numbers: w.mentioned(body, p.Labels)}, body, nil)
	}
	return Read(w.ledger, func(*Records) bool { return !by.Killed })
}

// Settling is described at wire.Settling.
func (w Watcher) Settling() bool {
	return Read(w.ledger, func(r *Records) bool { return r.Clocks.Settling })
}
