package verdict

import (
	"slices"

	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// A line of --accept names a fault, but the user means its defect. A later release may show that defect with further
// faults, and the file must still pass.

// sameDefect returns the failures that show an accepted defect: they have its outcome, in its places, between its units.
func sameDefect(views []*view, findings []finding) (lines []string) {
	for i, f := range findings {
		acceptable := f.Fails() && tolerable(f.Outcome)
		if acceptable && showsAcceptedDefect(views, findings, i) {
			lines = append(lines, history.Known(f.Fault, f.Outcome))
		}
	}
	return lines
}

func showsAcceptedDefect(views []*view, findings []finding, trial int) bool {
	h := views[0].History
	t, outcome := &h.Trials[trial], findings[trial].Outcome
	if t.Peers == nil {
		return false
	}
	if !isRace(t) && acceptedUntried(h, t.Peers, outcome) {
		return true
	}
	places := harmed(views, trial)
	for i, known := range findings {
		if known.Tolerated != "--accept" || known.Outcome != outcome {
			continue
		}
		if standsFor(&h.Trials[i], t) && slices.Equal(harmed(views, i), places) {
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
func acceptedUntried(h *history.History, names []string, o evidence.Outcome) bool {
	accepted := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return h.Setup.Choice.Tolerates(name, o) == "" })
	return len(accepted) > 0 && !slices.ContainsFunc(h.Trials, func(t history.Trial) bool {
		own := append(t.Fault.Names(), t.Covers...)
		return t.Struck() && slices.ContainsFunc(own, func(name string) bool { return slices.Contains(accepted, name) })
	})
}

// wasCalledLoss reports whether a message of a trial has taken a second item from a pool. Earlier releases called that a loss.
func (v *view) wasCalledLoss(trial int) bool {
	return slices.ContainsFunc(v.own[trial], func(m *history.Message) bool {
		return slices.ContainsFunc(m.Differences, func(d history.Difference) bool { return d.FromPool })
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

// harmed returns the probes, tables, totals and events in which a trial's messages are not as they should be.
func harmed(views []*view, trial int) (places []string) {
	for _, v := range views {
		for _, m := range v.affected(trial) {
			if !v.diagnose(trial, m).harmful() {
				continue
			}
			missing, _ := v.Profile.Events.Check(m)
			places = append(places, v.name, missing)
			for _, d := range m.Differences {
				places = append(places, d.Place)
			}
		}
	}
	for _, d := range views[0].Trials[trial].Totals {
		places = append(places, d.Place)
	}
	return slices.Compact(slices.Sorted(slices.Values(places)))
}
