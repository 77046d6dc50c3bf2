// Package wiretest helps to test the taps of observe/wire.
package wiretest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/mqlab/mqlab/observe/wire"
)

// Diary is a watcher that records its calls.
type Diary struct {
	Hold chan struct{} // acks wait until the channel is closed; may be nil
	// Faults holds the result of Published for the first publish of a body.
	Faults map[string]error

	mu    sync.Mutex
	lines []string
	sent  []wire.Publication
}

func (d *Diary) note(format string, a ...any) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.lines = append(d.lines, fmt.Sprintf(format, a...))
}

// Lines returns the recorded calls.
func (d *Diary) Lines() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Clone(d.lines)
}

// Told waits for a line with a prefix.
func (d *Diary) Told(t *testing.T, line string) {
	t.Helper()
	for start := time.Now(); ; time.Sleep(time.Millisecond) {
		if slices.ContainsFunc(d.Lines(), func(l string) bool { return strings.HasPrefix(l, line) }) {
			return
		}
		if time.Since(start) > 10*time.Second {
			t.Fatalf("no line begins with %.80q: %.1000q", line, d.Lines())
		}
	}
}

func bodies(ds []*wire.Delivery) (all []string) {
	for _, d := range ds {
		all = append(all, string(d.Body))
	}
	return all
}

// Subscribed notes a line such as `subscribed to orders by ledger, prefetch 4`.
func (d *Diary) Subscribed(s wire.Subscription) {
	d.note("subscribed to %s by %s, prefetch %d", s.To, s.By, s.Prefetch)
	if s.Transient {
		d.note("%s is transient", s.To)
	}
}

// Delivered notes the broker's mark after the body.
func (d *Diary) Delivered(_ context.Context, m *wire.Delivery) error {
	d.note("delivered %s redelivered=%s id=%s", m.Body, m.Redelivered, m.ID)
	return nil
}

// Acknowledged notes the bodies, and waits for Hold.
func (d *Diary) Acknowledged(ctx context.Context, ds []*wire.Delivery, sent []wire.Publication, pass func() error) error {
	d.note("acknowledged %v", bodies(ds))
	if d.Hold != nil {
		select {
		case <-d.Hold:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	if err := pass(); err != nil {
		return err
	}
	return d.Published(ctx, sent)
}

// GivenBack notes the bodies.
func (d *Diary) GivenBack(ds []*wire.Delivery, again bool) error {
	d.note("given back %v again=%v", bodies(ds), again)
	return nil
}

// Published notes the bodies.
func (d *Diary) Published(_ context.Context, sent []wire.Publication) (err error) {
	for _, p := range sent {
		d.note("published %s", p.Body)
		d.mu.Lock()
		d.sent, err = append(d.sent, p), cmp.Or(err, d.Faults[string(p.Body)])
		delete(d.Faults, string(p.Body))
		d.mu.Unlock()
	}
	return err
}

// Sent returns the publications of all calls to Published.
func (d *Diary) Sent() []wire.Publication {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Clone(d.sent)
}

// NotTaken notes the bodies and the reason.
func (d *Diary) NotTaken(sent []wire.Publication, why string) {
	for _, p := range sent {
		d.note("not taken %s to %s: %s", p.Body, p.To, why)
	}
}

// Complained notes the broker's text.
func (d *Diary) Complained(why string) { d.note("complained: %s", why) }

// Refused notes the reason.
func (d *Diary) Refused(why error) { d.note("refused: %v", why) }

// Missing notes the name.
func (d *Diary) Missing(name string) { d.note("missing %s", name) }
