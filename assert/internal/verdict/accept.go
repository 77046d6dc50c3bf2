package verdict

import (
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// A line of --accept names a fault, but the user means its defect. A later release may show that defect with further
// faults, and the file must still pass.

// sameDefect returns the failures that show an accepted defect: they have its outcome, in its places, between its units.
func sameDefect(h *history.History, findings []finding) (lines []string) {
	for i, f := range findings {
		acceptable := f.Fails() && tolerable(f.Outcome)
		if acceptable && showsAcceptedDefect(h, findings, i) {
			lines = append(lines, history.Known(f.Fault, f.Outcome))
		}
	}
	return lines
}

func showsAcceptedDefect(h *history.History, findings []finding, trial int) bool {
	t, outcome, places := &h.Trials[trial], findings[trial].Outcome, findings[trial].Harmed
	if t.Peers == nil {
		return false
	}
	if !isRace(t) && acceptedUntried(h, t.Peers, outcome, places) {
		return true
	}
	for i, known := range findings {
		if known.Tolerated != "--accept" || known.Outcome != outcome {
			continue
		}
		if standsFor(&h.Trials[i], t) && history.Covers(known.Harmed, places...) {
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
func acceptedUntried(h *history.History, names []string, o evidence.Outcome, places []string) bool {
	accepted := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return h.Setup.Choice.Tolerates(name, o, places) == "" })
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

// harmedIn returns the tables, totals, events and probes that a trial has not left as they should be.
func harmedIn(views []*view, trial int) (places []string) {
	t := &views[0].Trials[trial]
	differences := slices.Clone(t.Totals)
	for _, v := range views {
		v = v.at(trial)
		for _, m := range v.affected(trial) {
			if v.diagnose(trial, m).harmful() {
				places = append(places, v.harmedBeside(m)...)
				differences = append(differences, m.Differences...)
			}
		}
		if !v.compared {
			continue
		}
		for _, m := range slices.Concat(v.earlier(), v.own[trial]) { // an experiment counts every difference
			differences = append(differences, m.Differences...)
		}
		differences = append(differences, v.experiment.Further...)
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

// harmedBeside returns the places of a harmed message that have no difference: its probe, and a missing event.
// A probe goes by its number, because its text may hold a password.
func (v *view) harmedBeside(m *history.Message) (places []string) {
	if missing, _ := v.checkEvents(m); missing != "" && !v.compared {
		places = append(places, history.EventsTo+missing)
	}
	if v.readsState() || v.once(m) {
		return places
	}
	number := v.probe + 1
	if v.compared { // the comparison comes before the user's probes
		number--
	}
	return append(places, fmt.Sprint("probe ", number))
}
