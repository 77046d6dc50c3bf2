package plan

import (
	"slices"

	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// Opening returns the crash with which a test begins. Its recovery shows how the program works after a restart,
// so every part of a split test needs it.
func Opening(faults []Fault) []Fault { return allOf(faults, func(f Fault) bool { return f.opens }) }

// ErrorAndRace returns the first error of a database, the first 503, and the first fault with two healthy instances. A client
// may absorb a broken connection, but seldom a 503.
func ErrorAndRace(faults []Fault) []Fault {
	brief := allOf(faults, func(f Fault) bool { return !f.Halt.Kind().Lingers() && f.Follows == "" })
	return slices.Concat(firstOf(brief, ofHazard(fault.Errors)), firstOf(brief, ofKind(fault.Unavailable)), firstOf(faults, ofKind(fault.Scale, fault.Twin)))
}

// Named returns the faults that have some names, and the crashes that must come before such faults.
func Named(faults []Fault, names []string) []Fault {
	named := allOf(faults, func(f Fault) bool { return slices.ContainsFunc(names, f.leadsTo) })
	// Only a crash shows that a program keeps its own offsets, and must be spared a new group.
	if slices.ContainsFunc(named, func(f Fault) bool { return f.NewGroup }) {
		return append(Opening(faults), named...)
	}
	return named
}

// AtOtherSteps returns the faults of the same kinds as some that have failed. A program often repeats its mistake.
func AtOtherSteps(faults, failed []Fault) []Fault {
	return allOf(faults, func(f Fault) bool {
		kind := f.Halt.Kind()
		return kind != fault.Kill && f.Follows == "" && slices.ContainsFunc(failed, ofKind(kind)) // the crashes come first anyway
	})
}

// leadsTo reports whether a name is that of the fault, or of a fault that is derived from it.
func (f Fault) leadsTo(name string) bool { return name == f.Name || DerivesFrom(name, f.Name) }

// Movable returns the faults that may run before their turn. They must count for the verdict, and their names
// must identify them.
func Movable(p *history.Profile, c history.Choice, faults []Fault) []Fault {
	uses := map[string]int{}
	for _, f := range faults {
		uses[f.Name]++
	}
	return allOf(faults, func(f Fault) bool { return uses[f.Name] == 1 && c.Counts(f.Halt.Kind(), p) })
}

// ConditionsLast moves the faults whose failures are only conditions to the end. The resends keep their place
// before the second instances, whose shutdowns expose work that a copy has left unfinished.
func ConditionsLast(p *history.Profile, c history.Choice, faults []Fault) []Fault {
	stays := func(f Fault) bool { return c.Counts(f.Halt.Kind(), p) || f.Halt.Kind().Hazard == fault.Resend }
	return append(allOf(faults, stays), slices.DeleteFunc(slices.Clone(faults), stays)...)
}

func allOf(faults []Fault, is func(Fault) bool) []Fault {
	return slices.DeleteFunc(slices.Clone(faults), func(f Fault) bool { return !is(f) })
}

func firstOf(faults []Fault, is func(Fault) bool) []Fault {
	if i := slices.IndexFunc(faults, is); i >= 0 {
		return []Fault{faults[i]}
	}
	return nil
}

func ofHazard(h fault.Hazard) func(Fault) bool {
	return func(f Fault) bool { return f.Halt.Kind().Hazard == h }
}

func ofKind(kinds ...*fault.Kind) func(Fault) bool {
	return func(f Fault) bool { return slices.Contains(kinds, f.Halt.Kind()) }
}
