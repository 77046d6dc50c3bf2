package state

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/probe"
)

// invariant is a probe that must return no row once the program has settled.
type invariant struct {
	probe labs.Probe
	hide  func(string) string
	since map[string]int // for each row, the trial since which it has been there
}

func (rule *invariant) check(ctx context.Context, p *Prober, trial int) error {
	rows, err := p.rows(ctx, rule.probe)
	// A missing file or key shows no violation, while a missing table is a typing mistake.
	if errors.Is(err, probe.ErrNothingYet) && slices.Contains([]labs.ProbeKind{labs.ProbeFile, labs.ProbeDir, labs.ProbeRedis}, rule.probe.Kind) {
		err = nil
	}
	if err != nil {
		return fmt.Errorf("check an invariant: %w", err)
	}
	since := map[string]int{}
	for _, row := range rows[:min(len(rows), timing.MostWork)] {
		if row = rule.hide(row); strings.TrimSpace(row) == "" && rule.probe.Kind == labs.ProbeCommand {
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
