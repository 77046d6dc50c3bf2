package plan

import (
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Errors returns the faults in which a write or a request fails.
func Errors(p *history.Profile, c history.Choice) (faults []Fault, skipped int) {
	steps := Counted(OwnWork(p), fault.FailWrite)
	points, skipped := limit(c, WithRepeats(steps, Fallible(p)), timing.MostUnits)
	faults = atEach(c, failing(fault.FailWrite, 0), steps, points)
	if c.FailWrites {
		all, more := AtWrites(p, c, fault.FailWrite)
		faults = slices.DeleteFunc(faults, func(f Fault) bool {
			return slices.ContainsFunc(all, func(o Fault) bool { return o.Name == f.Name })
		})
		faults, skipped = append(all, faults...), skipped+more
	}
	if last := LastCommit(steps); last >= 0 {
		faults = append(faults, errorAmidSix(p, steps[last]))
	}
	faults = append(faults, errorsInTheQueue(p)...)
	for _, kind := range []*fault.Kind{fault.Unavailable, fault.LoseAnswer, fault.Alarm} {
		steps := Counted(OwnWork(p), kind)
		points, more := limit(c, Decisive(steps), timing.MostUnits)
		faults, skipped = append(faults, atEach(c, failing(kind, 0), steps, points)...), skipped+more
	}
	return faults, skipped
}

// errorAmidSix fails a write in the middle of a batch.
func errorAmidSix(p *history.Profile, write moment.Moment) Fault {
	f, many := failing(fault.FailWrite, timing.Several), Counted(p.Many, fault.FailWrite)
	place := moment.Place{Pattern: write.Aim(), Own: write.Own && write.Operation != ""}
	place.Nth = max(1, place.Count(many, len(many)-1).Nth/2)
	f.Name, f.Halt.Moment = "error amid six messages", before(place).Moment
	first := f.Halt
	first.Nth = 0 // a batch may be written at once
	return Fault{Injection: f, Fallbacks: []scenario.Strike{first}}
}
