package ledger

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/gate/wire"
)

// WouldVanish explains why the program must not get a foreign message. store is Config.TemporaryStore.
func WouldVanish(store string) string {
	return "with " + store + " their work would vanish when the test ends, so give the test a broker of its own"
}

// Foreign reports whether a message comes neither from a test nor from the program.
func (r *Records) Foreign(body []byte, labels string) bool {
	leftover := r.config.Leftover
	if leftover == nil || r.mentioned(body, labels) != nil || r.publications.sent[sha256.Sum256(body)] {
		return false
	}
	return !leftover(body) && !leftover([]byte(labels))
}

// screen kills an instance that is about to consume a foreign message whose work would vanish.
func (in *deliveries) screen(d *wire.Delivery, to *Instance) {
	r := in.records
	tested := r.config.Source.Is(d.From)
	if to == nil || !tested && !in.consumes[d.From] || !r.Foreign(wire.Unzipped(d.Body), d.ID+" "+d.Labels) {
		return
	}
	r.Contact.Traffic = r.Contact.Traffic || tested && len(r.Trials) > 1
	if store := r.config.TemporaryStore; store != "" {
		to.kill()
		r.Contact.Refused = cmp.Or(r.Contact.Refused, fmt.Errorf("%s delivers messages that no test has sent; %s",
			cmp.Or(d.From, r.config.Source.Name), WouldVanish(store)))
	}
}

// Forbid ends the test, because the program is about to damage older data.
func (r *Records) Forbid(why error) {
	r.killAll()
	r.Contact.Forbidden = cmp.Or(r.Contact.Forbidden, why)
	r.Contact.Refused = cmp.Or(r.Contact.Refused, why)
}

// AutoAcking is called before the program reads a queue with auto-ack. At the first delivery it would be too late,
// because the broker has by then let go of the whole backlog.
func (w Watcher) AutoAcking(ctx context.Context, queue string) (err error) {
	if w.ledger.AutoAcking == nil {
		return nil
	}
	if err = w.ledger.AutoAcking(ctx, queue); err != nil && ctx.Err() == nil {
		w.ledger.With(func(r *Records) { r.Forbid(err) })
	}
	return err
}

// inspect shows publications to Config.Inspect, and reports whether they may still go out.
func (w Watcher) inspect(ctx context.Context, sent []wire.Publication) bool {
	by := Read(w.ledger, w.by)
	if w.ledger.Inspect == nil || by == nil {
		return true
	}
	for _, p := range sent {
		body := wire.Unzipped(p.Body)
		w.ledger.Inspect(ctx, by, moment.Moment{Verb: moment.Publish, Target: p.To, Numbers: w.mentioned(body, p.Labels)}, body, nil)
	}
	return Read(w.ledger, func(*Records) bool { return !by.Killed })
}
