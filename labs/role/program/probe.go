package program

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

	"github.com/mqlab/mqlab/internal/textfile"
	"github.com/mqlab/mqlab/labs/role/store"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/scenario"
)

const (
	// probeEvery is the interval between probes.
	probeEvery = 50 * time.Millisecond
	// probeSettled is how long the probe's result must be stable before a message counts as lost.
	// A program that acknowledges first may still be working.
	probeSettled = time.Second
)

// matcher finds the lab's messages by their numbers.
func (r *Role) matcher() *probe.Matcher {
	m := probe.NewMatcher(&r.Lab.Scenario)
	for _, name := range r.Lab.Scenario.Messages {
		m.Add(r.Lab.Fixtures[name].Number)
	}
	return m
}

// count returns how often each of the lab's messages occurs in the probe's rows.
func (r *Role) count(rows []string) map[string]int {
	byNumber, times := r.matcher().Count(rows), map[string]int{}
	for _, name := range r.Lab.Scenario.Messages {
		if n := byNumber[r.Lab.Fixtures[name].Number]; n > 0 {
			times[name] = n
		}
	}
	return times
}

// readProbe returns the rows of a probe.
func (r *Role) readProbe(ctx context.Context, text string) ([]string, error) {
	p, err := scenario.ParseProbe(text)
	switch {
	case err != nil:
		return nil, err
	case p.Kind == scenario.ProbeSent:
		return published(r.Folder)
	}
	return probe.Read(ctx, p)
}

// published returns the keys of the messages that the run's programs published, according to the logs.
func published(folder string) ([]string, error) {
	logs, err := fs.Glob(os.DirFS(folder), "*"+scenario.OutSuffix)
	if err != nil {
		return nil, err
	}
	var keys []string
	for _, name := range logs {
		b, err := textfile.ReadBytes(filepath.Join(folder, name), textfile.Large)
		if err != nil {
			return nil, err
		}
		for text := range strings.Lines(string(b)) {
			l, ours, err := scenario.ParseLine(strings.TrimSuffix(text, "\n"))
			structured := err == nil && ours
			if structured && l.Get("status") == "published" {
				keys = append(keys, l.Get("aggregateId"))
			}
		}
	}
	return keys, nil
}

// Inspect logs the probe's rows for this run's messages.
func (r *Role) Inspect(ctx context.Context) error {
	rows, err := r.readProbe(ctx, r.Step.Inspect)
	if errors.Is(err, probe.ErrNothingYet) {
		return fmt.Errorf("%w (is it spelt right?)", err)
	}
	if err != nil {
		return err
	}
	n := 0
	times := r.count(rows)
	for _, name := range r.Lab.Scenario.Messages {
		e := r.Lab.Fixtures[name].Envelope
		for range times[name] {
			r.Log("row", scenario.Pair{Key: "messageId", Value: e.MessageID}, scenario.Pair{Key: "aggregateId", Value: e.AggregateID},
				scenario.Pair{Key: "table", Value: "orders"}, scenario.Pair{Key: "state", Value: store.Paid})
			n++
		}
	}
	if n == 0 && len(rows) > 0 {
		fmt.Fprintf(r.Err, "the probe found %d rows, such as %q, but none contains a message number of this run: is it the right column?\n", len(rows), rows[0]) //nolint:errcheck // standard error is the last resort
	}
	r.Log("snapshot", number("business_rows", int64(n)))
	return nil
}

// awaitStable waits until the probe has found every message, or nothing new for the lab's
// settle time. A redelivered message may still be written twice, so even a complete result
// must stay unchanged for doubt tenths of the settle time.
func (r *Role) awaitStable(ctx context.Context, doubt int) error {
	how := r.Lab.Scenario.Probe()
	if how == "" {
		return nil
	}
	settle := cmp.Or(r.Lab.Scenario.Settle.Std(), probeSettled)
	before, since := -1, time.Now()
	for {
		rows, err := r.readProbe(ctx, how)
		if err != nil && !errors.Is(err, probe.ErrNothingYet) {
			return err
		}
		n := 0
		times := r.count(rows)
		for _, name := range r.Lab.Scenario.Messages {
			n += times[name]
		}
		if n != before {
			before, since = n, time.Now()
		}
		enough := settle
		if len(times) == len(r.Lab.Scenario.Messages) { // only duplicates can follow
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
