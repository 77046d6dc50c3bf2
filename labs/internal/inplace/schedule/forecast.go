package schedule

import (
	"slices"
	"time"

	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/history"
)

// Forecast plans the faults after a dry run. each is the time of one, and whyNot says why a fault is left out.
func (x *Scheduler) Forecast(each time.Duration, whyNot func(plan.Fault) string) *history.Forecast {
	forecast, c := new(history.Forecast), x.Setup.Choice
	x.Profile.One, x.Profile.Many = slices.Clone(x.Profile.One), slices.Clone(x.Profile.Many) // the plan may rename their moments
	for _, f := range slices.Concat(x.Foresee(), plan.Malformed(x.Profile)) {
		if chosen := f.Wanted(c) && f.In(c.Part); chosen && x.Injector.Applies(f) && whyNot(f) == "" {
			forecast.Faults = append(forecast.Faults, history.Planned{Name: f.Name, Hazard: history.Word(f.Halt.Kind().Hazard)})
			forecast.Time += each
		}
	}
	return forecast
}
