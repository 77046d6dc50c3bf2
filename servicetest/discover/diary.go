package discover

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/wire"
)

// diary notes what a program does for the sample that it has got last.
type diary struct {
	mu    sync.Mutex
	entry entry
}

type entry struct {
	from    []string // the queues or topics that have delivered something
	steps   []string // the statements and the events
	changes bool
	inHand  int // deliveries
	latest  time.Time
}

func (d *diary) write(change func(*entry)) {
	d.mu.Lock()
	defer d.mu.Unlock()
	change(&d.entry)
	d.entry.latest = time.Now()
}

func (d *diary) read() entry {
	d.mu.Lock()
	defer d.mu.Unlock()
	e := d.entry
	e.from, e.steps = slices.Clone(e.from), slices.Clone(e.steps)
	return e
}

func (d *diary) begin() { d.write(func(e *entry) { *e = entry{} }) }

func (d *diary) changed(m moment.Moment) {
	switch {
	case m.Verb == moment.Publish:
		d.write(func(e *entry) { e.changes, e.steps = true, append(e.steps, "publish "+moment.General(m.Target)) })
	case !m.Changes(), m.Datagram, moment.IsLog(m.Target):
	case (m.SQL || m.MongoDB) && !m.Commits():
		d.write(func(e *entry) { e.changes, e.steps = true, append(e.steps, m.Operation) })
	case m.Redis && !m.Opaque: // a script is sent as its text once, and then as its digest
		command, _, _ := strings.Cut(cmp.Or(m.Title, m.Text), " ")
		d.write(func(e *entry) { e.changes, e.steps = true, append(e.steps, command) })
	default: // its place shows in the stores
		d.write(func(e *entry) { e.changes = true })
	}
}

func (d *diary) settled(count int) { d.write(func(e *entry) { e.inHand = max(0, e.inHand-count) }) }

func (w *watcher) Delivered(_ context.Context, d *wire.Delivery) error {
	w.guard.diary.write(func(e *entry) {
		e.from = append(e.from, d.From)
		if !d.Settled {
			e.inHand++
		}
	})
	return nil
}

func (w *watcher) Acknowledged(ctx context.Context, ds []*wire.Delivery, sent []wire.Publication, pass func() error) error {
	defer w.guard.diary.settled(len(ds))
	return wire.Forward(ctx, w, nil, sent, pass)
}

func (w *watcher) GivenBack(ds []*wire.Delivery, _ bool) error {
	w.guard.diary.settled(len(ds))
	return nil
}
