package baseline

import (
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// periodicJobs holds the kinds of requests that the idle program makes for the same message again and again, as a job
// does that copies all balances. Its next run repairs whatever a fault has interrupted. A relay or a sweeper is
// different, because it handles a message once and then leaves it alone.
type periodicJobs map[string]bool

// periodicJobsIn takes the moments of a program without new messages.
func periodicJobsIn(idle moment.Line, exempt func(moment.Moment) bool) periodicJobs {
	jobs, runs := periodicJobs{}, map[[2]string]int{}
	for i, m := range idle {
		if !namesAndChanges(m) || exempt(m) {
			continue
		}
		kind := units.Kind(m)
		for _, number := range m.Numbers {
			runs[[2]string{kind, number}]++
			stillRuns := i >= len(idle)/2
			if stillRuns && runs[[2]string{kind, number}] > timing.Circling {
				jobs[kind] = true
			}
		}
	}
	return jobs
}

func namesAndChanges(m moment.Moment) bool {
	if m.Verb != moment.Send || m.Numbers == nil {
		return false
	}
	return writes(m)
}

// mark turns the runs of the jobs into background, except for the first few units that name the line's own message.
func (jobs periodicJobs) mark(l moment.Line, keep int) moment.Line {
	l = slices.Clone(l)
	arrived := map[string]bool{}
	for _, m := range l {
		if m.Arrives() {
			for _, number := range m.Numbers {
				arrived[number] = true
			}
		}
	}
	for _, unit := range units.Of(l) {
		periodic, own := jobs.classify(unit.Moments, arrived)
		if !periodic {
			continue
		}
		if own && keep > 0 {
			keep--
			continue
		}
		for _, i := range unit.Positions {
			l[i].Background = true
		}
	}
	return l
}

// classify reports whether a unit only belongs to a job. A handler may use the same statement, but only for its own
// message and before its ack.
func (jobs periodicJobs) classify(unit moment.Line, arrived map[string]bool) (periodic, own bool) {
	for _, m := range unit {
		if !namesAndChanges(m) {
			continue
		}
		if !jobs[units.Kind(m)] {
			return false, false
		}
		older := slices.ContainsFunc(m.Numbers, func(number string) bool { return !arrived[number] })
		if older || m.Late {
			periodic = true
		}
		if m.Own {
			own = true
		}
	}
	return periodic, own
}
