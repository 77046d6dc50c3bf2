package plan

import (
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// InBatches returns the faults for a program that finishes several messages together. Any other program takes the
// path of a single message for each of them, where it has met these faults already.
func InBatches(p *history.Profile, c history.Choice) (faults []Fault, skipped int) {
	if !Batches(p) {
		return nil, 0
	}
	return limit(c, append(errorsAmidBatch(p), crashesAtLastMessage(p, c)...), timing.MostUnits)
}

// errorsAmidBatch fails each distinct change for a message in the middle. The program must then neither acknowledge
// the earlier messages whose work the error has undone, nor skip the later ones. SQL gets a deadlock, because after a
// broken connection the rollback fails too, and its error replaces the one that the handler has chosen.
func errorsAmidBatch(p *history.Profile) (faults []Fault) {
	steps := Counted(slices.DeleteFunc(slices.Clone(p.Many), p.Bookkeeping), fault.FailWrite)
	for _, i := range AmidBatch(steps) {
		kind := fault.FailWrite
		if steps[i].SQL {
			kind = fault.Deadlock
		}
		faults = append(faults, amidSix(kind, steps, i))
	}
	return faults
}

// amidSix returns a fault at a step of the line for several messages. Its name has no ordinal, which would change with
// the size of the batches.
func amidSix(kind *fault.Kind, steps moment.Line, i int) Fault {
	f := at(failing(kind, 0), steps[i:], 0)
	f.Name, f.Formerly, f.Messages = f.Name+", amid six messages", "", timing.Several
	f.Halt.Moment = before(moment.Place{Pattern: steps[i].Aim()}.Count(steps, i)).Moment
	first := f.Halt
	first.Nth = 0 // the next batch may be written at once
	return Fault{Injection: f.Injection, Fallbacks: []scenario.Strike{first}}
}

// crashesAtLastMessage returns the crashes whose damage no later message of the batch can repair.
func crashesAtLastMessage(p *history.Profile, c history.Choice) (faults []Fault) {
	steps := p.Many.Steps()
	occasional, _ := Occasional(p, c)
	for _, i := range LastUnits(p, steps) {
		f := at(scenario.Injection{Name: "before ", Messages: timing.Several}, steps, i)
		if !slices.ContainsFunc(occasional, func(o Fault) bool { return o.Name == f.Name }) {
			faults = append(faults, f)
		}
	}
	return faults
}
