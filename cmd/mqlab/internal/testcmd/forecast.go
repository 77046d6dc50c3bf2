package testcmd

import (
	"cmp"
	"slices"
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
)

// printForecast lists the planned faults by hazard. f is nil unless a dry run has worked.
func (a *Tester) printForecast(f *history.Forecast) {
	if f == nil {
		return
	}
	precision := 10 * time.Second
	if f.Time > 2*time.Minute {
		precision = time.Minute
	}
	a.Note("without --dry, the test begins with %d fault(s), which take roughly %s:", len(f.Faults), max(precision, f.Time.Round(precision)))
	byHazard := func(a, b history.Planned) int { return cmp.Compare(a.Hazard, b.Hazard) }
	for _, p := range slices.SortedStableFunc(slices.Values(f.Faults), byHazard) {
		a.Note("  %-10s  %s", p.Hazard, p.Name)
	}
}
