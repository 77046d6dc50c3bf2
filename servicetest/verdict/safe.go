package verdict

import (
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// Omissions is what a test without a failure has left open. SAFE needs a complete account, so any omission makes the
// verdict PASSED.
type Omissions struct {
	Chosen     bool     // the user's flags have left faults out, or have tolerated failures
	Reached    []string // the servers of --reach that get work, and that only a probe reads; that is a choice too
	Uncompared []string // the places that a message changes, and that mqlab could not compare
	Different  []string // the places that differ after the faults, without counting as a failure
	Undecided  []string // the faults after which a message's fate is unknown
	Untried    []string // the faults that would count and apply to the program
	Missed     []string // the rows of the table that have an empty cell
	Unfed      []string // the subscriptions that have got no message
	Untested   []string // see history.Setup

	// Unaccepted names each omission that the user has not chosen, as --waive takes it.
	Unaccepted []string
}

// None reports whether the account is complete.
func (o Omissions) None() bool {
	return !o.Chosen && len(slices.Concat(o.Reached, o.Uncompared, o.Different, o.Undecided, o.Untried, o.Missed, o.Unfed, o.Untested)) == 0
}

// OmissionsOf decides between SAFE and PASSED. It reads no trial, so it also suits the merged parts of a test.
func OmissionsOf(h *history.History, findings []evidence.Finding) Omissions {
	o := Omissions{Chosen: leavesOut(h)}
	unchosen := func(name string) {
		if name = history.Spaced(name); !scenario.MatchesAny(h.Setup.Choice.Waive, name) {
			o.Unaccepted = with(o.Unaccepted, name)
		}
	}
	add := func(list *[]string, kind, item string) {
		*list = with(*list, item)
		unchosen(kind + ": " + item)
	}
	for _, row := range h.Table.Incomplete() {
		add(&o.Missed, "missed", row.Name())
	}
	unfed, _ := h.Unfed()
	for _, name := range unfed {
		add(&o.Unfed, "no message", name)
	}
	for _, what := range untested(h) {
		add(&o.Untested, NotTested, what)
	}
	for _, gap := range h.State.Gaps {
		switch {
		case gap.Differs:
			add(&o.Different, "different", gap.Place)
		case !gap.Probed:
			add(&o.Uncompared, "not compared", gap.Place)
		case gap.Reached:
			o.Reached = with(o.Reached, gap.Place)
		}
	}
	for _, f := range findings {
		switch {
		case f.Tolerated != "":
			o.Chosen = true
		case f.Outcome == evidence.Inconclusive:
			add(&o.Undecided, "undecided", f.Fault)
		case f.Outcome != evidence.NotTried, !wouldCount(h, &f):
		case f.Reason == history.NeedsMessages:
			o.Untried = with(o.Untried, f.Fault)
			unchosen("more messages")
		default:
			add(&o.Untried, "not tried", f.Fault)
		}
	}
	return o
}

// NotTested begins the name of an omission in Omissions.Untested.
const NotTested = "not tested"

func untested(h *history.History) []string {
	all := slices.Clone(h.Setup.Untested)
	for _, part := range h.Profile.Refused() {
		all = append(all, fmt.Sprintf("message %d, which the program refuses in its turn", part))
	}
	return all
}

// leavesOut reports whether the user's flags have left faults out.
func leavesOut(h *history.History) bool {
	c := &h.Setup.Choice
	return c.Part.Count > 0 || h.Course.Shortened || len(c.Only)+len(c.Skip) > 0
}

func with(names []string, name string) []string {
	if slices.Contains(names, name) {
		return names
	}
	return append(names, name)
}

// wouldCount reports whether an untried fault applies to the program, and whether its failure would have counted.
// Omissions.Chosen already stands for the faults that a flag has left out.
func wouldCount(h *history.History, f *evidence.Finding) bool {
	switch {
	case history.LeftOut(f.Reason), history.DoesNotApply(f.Reason):
		return false
	case f.Hazard == "": // a group of crashes or of events
		return true
	}
	kind := &fault.Kind{Hazard: fault.Hazard(f.Hazard)}
	if f.Reason == history.AlreadyStuck { // the verdict already has a condition that rules this hazard out
		return h.Setup.Choice.Counts(kind, &h.Profile)
	}
	return h.Setup.Choice.CountsHarm(kind, &h.Profile)
}
