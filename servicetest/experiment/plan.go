package experiment

import (
	"slices"
	"time"

	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/migrate"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/run"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// foresee returns the faults that need no result of another fault.
func (a *Agenda) foresee() []plan.Fault {
	p, c := a.Profile, a.Setup.Choice
	a.planBasics()
	p.One, p.Many = slices.Clone(p.One), slices.Clone(p.Many) // their moments may get other names, and runs may share them
	migrate.FaultNames(p, c.Only)
	migrate.FaultNames(p, c.Accept)
	return slices.Concat(a.searched(), a.independent(nil).faults)
}

// searched returns the crashes that the search is sure to try.
func (a *Agenda) searched() []plan.Fault {
	crashes, _ := plan.Crashes(a.Profile, a.Setup.Choice)
	occasional, _ := plan.Occasional(a.Profile, a.Setup.Choice)
	return append(crashes, occasional...)
}

func (a *Agenda) planBasics() {
	if a.basic == nil {
		a.basic, a.further = plan.First(a.Profile), plan.Last(a.Profile, a.Setup)
	}
}

// Forecast plans the faults after a dry run. each is the time of one.
func (a *Agenda) Forecast(each time.Duration) *history.Forecast {
	forecast := new(history.Forecast)
	for _, f := range a.due(append(a.foresee(), plan.Malformed(a.Profile)...)) {
		forecast.Faults = append(forecast.Faults, history.Planned{Name: f.Name, Hazard: history.Word(f.Halt.Kind().Hazard)})
		forecast.Time += each
	}
	return forecast
}

// planned is a list of faults, and the number of faults beyond the limits.
type planned struct {
	faults  []plan.Fault
	skipped int
}

func (p *planned) add(faults []plan.Fault, skipped int) {
	p.faults, p.skipped = append(p.faults, faults...), p.skipped+skipped
}

// independent plans the faults beside the search. For mended, see plan.Instances.
func (a *Agenda) independent(mended []plan.Fault) (all planned) {
	p, c := a.Profile, a.Setup.Choice
	all.add(a.basic, 0)
	all.add(plan.Limit(c, plan.DuringPublishes(p)))
	all.add(plan.Limit(c, plan.Stalls(p)))
	all.add(a.further, 0)
	all.add(plan.Connection(p, a.Setup), 0)
	all.add(plan.Outages(p, a.Way.EventServer()), 0)
	all.add(plan.Limit(a.Setup.Choice, plan.AfterOutages(p)))
	all.add(plan.Errors(p, c))
	all.add(plan.Deadlocks(p, c))
	all.add(plan.InBatches(p, c))
	afterErrors := len(all.faults)
	all.add(plan.Resends(p, a.Setup, scenario.HasPlaceholder(a.Scenario.Message)), 0)
	all.add(slices.Concat(plan.Reorderings(p, c), plan.Later(p, a.Setup)), 0)
	all.add(plan.Instances(p, c, mended))
	all.add(plan.AtWrites(p, c, fault.KillWorker))
	// These come last, because the program's clock stays ahead.
	all.add(slices.Concat(plan.LongOutages(p), plan.Dismissals(p), plan.Poisoned(p)), 0)
	all.add(plan.Hangs(p, c))
	all.add(slices.Concat(plan.LateRestart(p), plan.Overruns(p), plan.Flood(p, a.Way.Sending())), 0)

	cells, skipped := plan.ForEmptyCells(p, c, a.Seen, slices.Concat(a.searched(), a.Seen.Rare, all.faults))
	return planned{slices.Insert(all.faults, afterErrors, cells...), all.skipped + skipped}
}

// after plans the crashes inside rare work, a recovery and a start, and then the independent faults.
func (a *Agenda) after(s run.Searched) (all planned) {
	var again, mended []plan.Fault
	if plan.Searches(a.Setup.Choice.Part) {
		slices.SortStableFunc(s.Recoveries, func(a, b plan.Recovery) int { return a.Point - b.Point })
		again, mended = plan.SecondKills(a.Profile, s.Starts, s.Recoveries)
		all.add(plan.Rare(a.Profile, a.Setup.Choice, s.Sample, s.Messages))
		a.Seen.Rare = slices.Clone(all.faults)
		all.add(plan.Limit(a.Setup.Choice, again))
		all.add(plan.AtStartUp(s.Rewrites), 0)
	}
	rest := a.independent(mended)
	all.add(rest.faults, rest.skipped)
	return all
}

// sampleSize is fixed, unless each message costs the start of a command or runs through several handlers. Such a
// program gets a small sample, and more if it is fast.
func sampleSize(p *history.Profile, s *history.Setup, sending time.Duration) int {
	const smallSample = 4 * timing.Several
	handlers := 0
	for _, m := range p.One {
		if m.Arrives() {
			handlers++
		}
	}
	if costly := s.ByCommand || handlers > 2; costly && !s.Choice.All {
		return max(smallSample, timing.Sample(p, sending))
	}
	return timing.LargestSample
}

// SampleSize returns the number of messages that show rare work, or 0 if the test tries no crash in such work.
func (a *Agenda) SampleSize() int {
	c := &a.Setup.Choice
	if !plan.Searches(c.Part) || c.Skips(fault.Crash) {
		return 0
	}
	size := sampleSize(a.Profile, a.Setup, a.Way.Sending())
	if supply := a.Scenario.Supply(); supply > 0 {
		return min(size, supply-1) // one is the lead-in
	}
	return size
}
