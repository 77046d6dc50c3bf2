package role

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/mqlab/mqlab/cmd/mqlab/role/probe"
	"github.com/mqlab/mqlab/cmd/mqlab/role/store"
	"github.com/mqlab/mqlab/labs"
)

const (
	// probeEvery is the interval between probes.
	probeEvery = 50 * time.Millisecond
	// probeSettled is how long the probe's result must be stable before a message counts as lost.
	// A program that acknowledges first may still be working.
	probeSettled = time.Second
)

// count returns how often each of the lab's messages occurs in the probe's rows.
func (r *role) count(rows []string) map[string]int {
	times := map[string]int{}
	for _, name := range r.lab.Scenario.Messages {
		for _, row := range rows {
			if probe.Has(row, r.lab.Fixtures[name].Number) {
				times[name]++
			}
		}
	}
	return times
}

// inspectProbe logs the probe's rows for this run's messages.
func (r *role) inspectProbe(ctx context.Context) error {
	rows, err := probe.Read(ctx, r.step.Inspect, r.o.Folder)
	if errors.Is(err, probe.ErrNothingYet) {
		return fmt.Errorf("%w: is it spelt right?", err)
	}
	if err != nil {
		return err
	}
	n := 0
	times := r.count(rows)
	for _, name := range r.lab.Scenario.Messages {
		e := r.lab.Fixtures[name].Envelope
		for range times[name] {
			r.log.line("row", labs.Pair{Key: "messageId", Value: e.MessageID}, labs.Pair{Key: "aggregateId", Value: e.AggregateID},
				labs.Pair{Key: "table", Value: "orders"}, labs.Pair{Key: "state", Value: store.Paid})
			n++
		}
	}
	if n == 0 && len(rows) > 0 {
		fmt.Fprintf(r.o.Err, "the probe found %d rows, such as %q, but none contains a message number of this run: is it the right column?\n", len(rows), rows[0]) //nolint:errcheck // standard error is the last resort
	}
	r.log.line("snapshot", number("business_rows", int64(n)))
	return nil
}

// awaitStable waits until the probe has found every message, or nothing new for the lab's
// settle time. A redelivered message may still be written twice, so even a complete result
// must stay unchanged for doubt tenths of the settle time.
func (r *role) awaitStable(ctx context.Context, doubt int) error {
	how := r.lab.Scenario.Probe()
	if how == "" {
		return nil
	}
	settle := cmp.Or(r.lab.Scenario.Settle.Std(), probeSettled)
	before, since := -1, time.Now()
	for {
		rows, err := probe.Read(ctx, how, r.o.Folder)
		if err != nil && !errors.Is(err, probe.ErrNothingYet) {
			return err
		}
		n := 0
		times := r.count(rows)
		for _, name := range r.lab.Scenario.Messages {
			n += times[name]
		}
		if n != before {
			before, since = n, time.Now()
		}
		enough := settle
		if len(times) == len(r.lab.Scenario.Messages) { // only duplicates can follow
			enough = settle * time.Duration(doubt) / 10
		}
		left := enough - time.Since(since)
		if left <= 0 {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(min(left, probeEvery)):
		}
	}
}
