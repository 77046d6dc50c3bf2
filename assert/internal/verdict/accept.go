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
func sameDefect(views []*view, findings []evidence.Finding) (lines []string) {
	h := views[0].History
	for i, f := range findings {
		t := &h.Trials[i]
		if !f.Fails() || t.Peers == nil || !slices.Contains(history.Tolerable(), f.Outcome) {
			continue
		}
		places, race := harmed(views, i), isRace(views[0], i)
		accepted := !race && acceptedUntried(h, t.Peers, f.Outcome)
		for j, o := range findings {
			if o.Tolerated != "--accept" || !hasFixedPlace(&h.Trials[j]) {
				continue
			}
			alike := o.Outcome == f.Outcome && slices.Equal(h.Trials[j].Peers, t.Peers)
			accepted = accepted || alike && isRace(views[0], j) == race && slices.Equal(harmed(views, j), places)
		}
		if accepted {
			lines = append(lines, history.Known(f.Fault, f.Outcome))
		}
	}
	return lines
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

// isRace reports whether two handlers may have worked at once in a trial. A crash never excuses that.
func isRace(v *view, trial int) bool {
	t := &v.Trials[trial]
	hazard := t.FaultKind().Hazard
	return t.Overlapped || hazard == fault.Instances || hazard == fault.Slow || t.FaultKind() == fault.CutHeld
}

// harmed returns the probes, tables, totals and events in which a trial's messages are not as they should be.
func harmed(views []*view, trial int) (places []string) {
	for _, v := range views {
		for _, m := range slices.Concat(v.erased[trial], v.own[trial], v.repeated[trial]) {
			if c, _ := v.fate(trial, m); c == nil || c == eventRepeated {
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
