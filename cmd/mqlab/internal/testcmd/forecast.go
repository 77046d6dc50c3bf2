package testcmd

import (
	"cmp"
	"slices"
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
)

// noteForecast lists the planned faults by hazard. f is nil unless a dry run has worked.
func (a *Tester) noteForecast(f *history.Forecast) {
	if f == nil {
		return
	}
	if a.forInit {
		a.foreseen += f.Time
		return
	}
	a.Note("without --dry, the test begins with %d fault(s), and takes roughly %s:", len(f.Faults), roundForecast(f.Time))
	byHazard := func(a, b history.Planned) int { return cmp.Compare(a.Hazard, b.Hazard) }
	for _, p := range slices.SortedStableFunc(slices.Values(f.Faults), byHazard) {
		a.Note("  %-10s  %s", p.Hazard, p.Name)
	}
}

func roundForecast(d time.Duration) time.Duration {
	precision := 10 * time.Second
	if d > 2*time.Minute {
		precision = time.Minute
	}
	return max(precision, d.Round(precision))
}
