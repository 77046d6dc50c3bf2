package role

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/mqlab/mqlab/cmd/mqlab/role/store"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/probe"
)

const (
	// probeEvery is the interval between probes.
	probeEvery = 50 * time.Millisecond
	// probeSettled is how long the probe's result must be stable before a message counts as lost.
	// A program that acknowledges first may still be working.
	probeSettled = time.Second
)

// matcher finds the lab's messages by their numbers.
func (r *role) matcher() *probe.Matcher {
	m := probe.NewMatcher(&r.lab.Scenario)
	for _, name := range r.lab.Scenario.Messages {
		m.Add(r.lab.Fixtures[name].Number)
	}
	return m
}

// count returns how often each of the lab's messages occurs in the probe's rows.
func (r *role) count(rows []string) map[string]int {
	byNumber, times := r.matcher().Count(rows), map[string]int{}
	for _, name := range r.lab.Scenario.Messages {
		if n := byNumber[r.lab.Fixtures[name].Number]; n > 0 {
			times[name] = n
		}
	}
	return times
}

// readProbe returns the rows of a probe.
func (r *role) readProbe(ctx context.Context, text string) ([]string, error) {
	p, err := labs.ParseProbe(text)
	switch {
	case err != nil:
		return nil, err
	case p.Kind == labs.ProbeSent:
		return published(r.o.Folder)
	}
	return probe.Read(ctx, p)
}

// published returns the keys of the messages that the run's programs published, according to the logs.
func published(folder string) ([]string, error) {
	logs, err := fs.Glob(os.DirFS(folder), "*"+labs.OutSuffix)
	if err != nil {
		return nil, err
	}
	var keys []string
	for _, name := range logs {
		b, err := os.ReadFile(filepath.Join(folder, name))
		if err != nil {
			return nil, err
		}
		for text := range strings.Lines(string(b)) {
			l, ours, err := labs.ParseLine(strings.TrimSuffix(text, "\n"))
			structured := err == nil && ours
			if structured && l.Get("status") == "published" {
				keys = append(keys, l.Get("aggregateId"))
			}
		}
	}
	return keys, nil
}

// inspectProbe logs the probe's rows for this run's messages.
func (r *role) inspectProbe(ctx context.Context) error {
	rows, err := r.readProbe(ctx, r.step.Inspect)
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
		rows, err := r.readProbe(ctx, how)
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
