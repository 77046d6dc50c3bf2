package verdict

import (
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// A line of --accept names a fault, but the user means its defect. A later release may show that defect with further
// faults, and the file must still pass.

// sameDefect returns the failures that show an accepted defect: they have its outcome, in its places, between its units.
func sameDefect(c *history.Choice, findings []finding) (lines []string) {
	for _, f := range findings {
		acceptable := f.Fails() && tolerable(f.Outcome)
		if acceptable && showsAcceptedDefect(c, findings, f) {
			lines = append(lines, history.Known(f.Fault, f.Outcome))
		}
	}
	return lines
}

func showsAcceptedDefect(c *history.Choice, findings []finding, f finding) bool {
	t, outcome, places := &f.experiment.Trial, f.Outcome, f.Harmed
	if t.Peers == nil {
		return false
	}
	if !isRace(t) && acceptedUntried(c, findings, t.Peers, outcome, places) {
		return true
	}
	for _, known := range findings {
		if known.Tolerated != "--accept" || known.Outcome != outcome {
			continue
		}
		if standsFor(&known.experiment.Trial, t) && history.Covers(known.Harmed, places...) {
			return true
		}
	}
	return false
}

// standsFor reports whether an accepted fault strikes between the same units as another, and in the same way.
func standsFor(accepted, t *history.Trial) bool {
	if !hasFixedPlace(accepted) {
		return false
	}
	return slices.Equal(accepted.Peers, t.Peers) && isRace(accepted) == isRace(t)
}

// hasFixedPlace is false for a fault such as "amid six messages". After a change to the program it may strike at a
// new defect, which its line must not excuse.
func hasFixedPlace(t *history.Trial) bool { return t.Fault.Messages <= 1 && t.Fault.Halt.Delay == 0 }

// acceptedUntried reports whether a line accepts one of some faults, and no such fault has struck that could show its
// places. With --only, --split or --fail-fast it may never get its turn.
func acceptedUntried(c *history.Choice, findings []finding, names []string, o evidence.Outcome, places []string) bool {
	accepted := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return c.Tolerates(name, o, places) == "" })
	return len(accepted) > 0 && !slices.ContainsFunc(findings, func(f finding) bool {
		t := &f.experiment.Trial
		own := append(t.Fault.Names(), t.Covers...)
		return t.Struck() && slices.ContainsFunc(own, func(name string) bool { return slices.Contains(accepted, name) })
	})
}

// isRace reports whether two handlers may have worked at once in a trial. A crash never excuses that.
func isRace(t *history.Trial) bool {
	switch kind := t.FaultKind(); {
	case kind.Hazard == fault.Instances, kind.Hazard == fault.Slow, kind == fault.CutHeld:
		return true
	}
	return t.Overlapped
}

// harmedIn returns the tables, totals, events and probes that a trial has not left as they should be.
func harmedIn(views []*view) (places []string) {
	for _, v := range views {
		for _, m := range v.affected() {
			if v.isProbe() && !v.once(m) && v.diagnose(m).harmful() { // by its number, because its text may hold a password
				places = append(places, fmt.Sprint("probe ", v.number))
			}
		}
	}
	v, t := views[0], views[0].trial
	differences := slices.Concat(t.Totals, t.Compared().Further)
	for _, m := range slices.Concat(v.earlier, v.own) {
		differences = append(differences, m.Differences...)
	}
	for _, d := range differences {
		places = append(places, d.Place)
	}
	if t.Breach != "" {
		places = append(places, "an invariant")
	}
	return withoutCovered(places)
}

// withoutCovered sorts some places, and leaves out the columns of a table that is among them.
func withoutCovered(places []string) (kept []string) {
	for _, place := range slices.Sorted(slices.Values(places)) {
		if !history.Covers(kept, place) {
			kept = append(kept, place)
		}
	}
	return kept
}
