package probes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// invariant is a probe that must return no row once the program has settled.
type invariant struct {
	probe scenario.Probe
	hide  func(string) string
	since map[string]int // for each row, the trial since which it has been there
}

func (rule *invariant) check(ctx context.Context, p *Prober, trial int) error {
	rows, err := p.rows(ctx, rule.probe)
	// A missing file or key shows no violation, while a missing table is a typing mistake.
	if errors.Is(err, probe.ErrNothingYet) && slices.Contains([]scenario.ProbeKind{scenario.ProbeFile, scenario.ProbeDir, scenario.ProbeRedis}, rule.probe.Kind) {
		err = nil
	}
	if err != nil {
		return fmt.Errorf("check an invariant: %w", err)
	}
	since := map[string]int{}
	for _, row := range rows[:min(len(rows), timing.MostWork)] {
		if row = rule.hide(row); strings.TrimSpace(row) == "" && rule.probe.Kind == scenario.ProbeCommand {
			continue
		}
		since[row] = trial
	}
	for row := range since {
		if earlier, known := rule.since[row]; known {
			since[row] = earlier
		} else if len(since) <= len(rule.since) { // a row may change while it stays wrong
			since[row] = slices.Min(slices.Collect(maps.Values(rule.since)))
		}
	}
	rule.since = since
	return nil
}

// breach describes the rows that a trial has left, or returns "".
func (rule *invariant) breach(trial int) string {
	for _, row := range slices.Sorted(maps.Keys(rule.since)) {
		if rule.since[row] == trial {
			return fmt.Sprintf("%s must return nothing, and returns %.80q", strings.TrimSpace(cmp.Or(rule.probe.Query, rule.probe.Text)), row)
		}
	}
	return ""
}

// Invariants follows the invariants of a test. They are read at the end of each period, which is a fault or some time
// without one.
type Invariants struct {
	Prober *Prober
	Hide   func(string) string

	rules []*invariant
}

// Open begins the first period. The program must have settled.
func (all *Invariants) Open(ctx context.Context) error {
	for _, text := range all.Prober.Test.Invariants {
		p, _ := scenario.ParseProbe(text) // the lab has been checked
		rule := &invariant{probe: p, hide: all.Hide}
		all.rules = append(all.rules, rule)
		if err := rule.check(ctx, all.Prober, 0); err != nil {
			return history.Obstacle{Err: err}
		}
		if breach := rule.breach(0); breach != "" {
			return history.Obstaclef("an invariant is broken before the first fault: %s; if an earlier test has left that, repair the data", breach)
		}
	}
	return nil
}

// EndPeriod ends a period for which a trial gets the blame. The result is an error if an invariant cannot be read at the
// last look.
func (all *Invariants) EndPeriod(ctx context.Context, t *ledger.Trial, last bool) (unread error) {
	for _, rule := range all.rules {
		err := rule.check(ctx, all.Prober, t.Index)
		if matters := last && !all.Prober.Course.Stuck; err != nil && matters {
			unread = history.Obstacle{Err: err}
		}
	}
	return cmp.Or(ctx.Err(), unread)
}

// Broken reports whether any invariant has returned a row at the end of the latest period.
func (all *Invariants) Broken() bool {
	return slices.ContainsFunc(all.rules, func(rule *invariant) bool { return len(rule.since) > 0 })
}

// Complete adds the breaches to the trials of a history.
func (all *Invariants) Complete(h *history.History) {
	for _, rule := range all.rules {
		for i := range h.Trials {
			h.Trials[i].Breach = cmp.Or(h.Trials[i].Breach, rule.breach(i))
		}
	}
}
