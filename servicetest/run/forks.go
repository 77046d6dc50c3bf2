package run

import (
	"context"
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/ledger"
)

// isAtRest reports whether the instances so far have left nothing for the next one to take up: no unfinished message, and
// nothing in a place that is not compared, except in the logs that it also writes without a fault.
func (r *running) isAtRest(ctx context.Context) bool {
	unfinished := ledger.Read(r.Ledger, func(records *ledger.Records) bool {
		return slices.ContainsFunc(records.Trials, (*ledger.Trial).HasOpenWork)
	})
	if unfinished {
		return false
	}
	look, err := r.look(ctx)
	for place, table := range look.Exempt {
		if len(table.After) > 0 && !slices.Contains(r.known.Logs, place.Name) {
			return false
		}
	}
	return err == nil
}

// logs returns the logs that a finished run has written.
func (r *running) logs() (names []string) {
	if end := r.recording.End(); end != nil {
		for place := range end.Exempt {
			if moment.IsLog(place.Name) {
				names = append(names, place.Name)
			}
		}
	}
	return names
}
