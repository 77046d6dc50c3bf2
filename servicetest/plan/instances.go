package plan

import (
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Instances returns the faults with a second instance. mended holds the crashes after which the
// next instance has made unusual writes.
func Instances(p *history.Profile, c history.Choice, mended []Fault) (faults []Fault, skipped int) {
	frozen, skipped := modeOf(p).freezes(c)
	if p.Subscription.Alone {
		return frozen, skipped
	}
	if p.Source.Retries {
		faults = copies(p, c, fault.Pause, "a copy for a second instance, before ")
	}
	// The joins come last, because the next fault would have to wait until the group has settled.
	return slices.Concat(faults, frozen, sharedRecoveries(p, mended), joins(p, c)), skipped
}

// sharedRecoveries returns the crashes after which two instances start at once.
func sharedRecoveries(p *history.Profile, mended []Fault) (faults []Fault) {
	if mended == nil && p.Process.Queries {
		mended = beforeLastCommit(p.One.Steps())
	}
	for _, f := range mended[:min(len(mended), timing.MostOfAKind/2)] {
		Rename(&f.Injection, TwoRecover, "", "")
		f.Halt.How, f.Fallbacks = string(fault.KillTwin.ID), nil
		faults = append(faults, f)
	}
	return faults
}

func beforeLastCommit(steps moment.Line) []Fault {
	if i := LastCommit(steps); i >= 0 {
		return []Fault{at(scenario.Injection{Name: "before "}, steps, i)}
	}
	return nil
}

// joins returns the faults in which a second instance works beside the first.
func joins(p *history.Profile, c history.Choice) []Fault {
	if !p.Source.Subscribes() {
		return twins(p, true)
	}
	backlog, _ := timing.Backlog(p)
	first := modeOf(p).arrival()
	// A group takes seconds for each join, so the steady traffic mostly stands for the twins too.
	return append(twins(p, c.All), applicable([]row{
		{when: true, name: "another instance, during steady traffic", kind: fault.Scale, at: first, meanwhile: timing.TwinMessages},
		{when: true, name: "another instance, during a backlog", kind: fault.Scale, at: first, messages: backlog},
	})...)
}

func twins(p *history.Profile, wanted bool) []Fault {
	return applicable([]row{
		{when: wanted, name: "two at once", kind: fault.Twin, at: modeOf(p).arrival(), meanwhile: timing.TwinMessages},
	})
}
