package run

import (
	"context"
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/ledger"
)

// isAtRest reports whether the instances so far have left nothing for the next one to take up: no unfinished message, and
// nothing in a place that is not compared.
func (r *running) isAtRest(ctx context.Context) bool {
	unfinished := ledger.Read(r.Ledger, func(records *ledger.Records) bool {
		return slices.ContainsFunc(records.Trials, (*ledger.Trial).HasOpenWork)
	})
	if unfinished {
		return false
	}
	look, err := r.look(ctx)
	for place, table := range look.Exempt {
		if len(table.After) > 0 && !moment.IsLog(place.Name) {
			return false
		}
	}
	return err == nil
}
