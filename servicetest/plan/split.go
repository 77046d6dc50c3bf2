package plan

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// Each part of a split test measures the program for itself, so the parts may disagree on single faults. If they
// took turns in their lists, a fault could fall between two parts. They therefore share out whole families by a
// table that no measurement affects, and the owner of a family plans and tries it as a whole test would.

// family is a group of faults with its estimated share of a test's time, in percent.
type family struct {
	share int
	has   func(Fault) bool
}

// families begins with the search. A fault belongs to the first family that has it.
func families() []family {
	kill := ofKind(fault.Kill)
	return []family{
		{20, followsSearch},
		{14, func(f Fault) bool {
			return ofKind(fault.FailWrite)(f) || f.Follows != "" && !strings.HasSuffix(f.Follows, awayDuringWork)
		}},
		{14, func(f Fault) bool { return kill(f) && !f.basic }},
		{9, ofKind(fault.Term, fault.TermGroup)},                                           // the judge compares these two
		{9, ofKind(fault.Scale, fault.Twin, fault.SendAgain, fault.SendAsNew, fault.Copy)}, // see ConditionsLast
		{9, ofKind(fault.LongOutage, fault.IdleOutage, fault.BrokerShutdown, fault.ExtendedOutage)},
		{7, kill},
		{6, ofKind(fault.Outage, fault.OutageKill)},
		{6, ofHazard(fault.Connection)},
		{4, ofHazard(fault.Errors)},
		{4, ofHazard(fault.Instances)},
		{4, ofHazard(fault.Slow)},
		{3, func(Fault) bool { return true }},
	}
}

// followsSearch reports whether a fault is a crash of the search, or is planned from what the search has shown.
func followsSearch(f Fault) bool {
	switch {
	case f.Point > 0:
		return true
	case f.Then.Before != "" || f.Halt.Kind() == fault.KillTwin: // in the recovery from such a crash
		return true
	}
	return f.Halt.Anew || f.Halt.Starting // at rare work, or at the writes of a start
}

// In reports whether a part of a test tries the fault. Each family goes to the part that has the least so far.
func (f Fault) In(part history.Part) bool {
	if part.Count == 0 { // the test is not split
		return true
	}
	if f.opens { // every part needs the opening
		return true
	}
	load, owner := make([]int, part.Count), 0
	for _, family := range families() {
		owner = slices.Index(load, slices.Min(load))
		if family.has(f) {
			break
		}
		load[owner] += family.share
	}
	return part.Index == owner+1
}

// Searches reports whether a part of a test has the search and the faults that follow from it.
func Searches(part history.Part) bool { return Fault{Point: 1}.In(part) }
