package assert

import (
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// spoiled returns the reasons why the whole run is inconclusive, with evidence.
func (j *judge) spoiled() (reasons []string, shown []Evidence) {
	reasons = slices.Clone(j.run.Altered)
	if j.run.Record == nil {
		reasons = append(reasons, j.foreignFaults()...)
	} else {
		r := j.run.Record
		reasons = append(reasons, r.Spoiled...)
		if r.Interrupted {
			reasons = append(reasons, "the run was interrupted")
		} else if !r.Complete {
			reasons = append(reasons, "the run was never completed")
		}
		ends, tail := j.ends() // first, because an early exit explains why a fault did not strike
		reasons, shown = append(reasons, ends...), tail
		reasons = append(append(reasons, j.faults()...), j.escaped()...)
	}
	reasons = append(reasons, j.run.Unreadable()...)
	for i := range reasons {
		reasons[i] = source.Printable(reasons[i], ' ')
	}
	return reasons, shown
}

// faults describes each declared fault that did not strike. Without its faults, a run tests only
// the happy path.
func (j *judge) faults() []string {
	var out []string
	for _, f := range j.run.Record.Faults {
		if f.Struck < f.Wanted {
			reason := fmt.Sprintf("the %s of %s at %s%s did not strike: %d of %d, %d matching arrivals were seen",
				f.Kind, f.Step, f.At, maybe(" for %s", f.Message), f.Struck, f.Wanted, f.Seen)
			if f.Late > 0 {
				reason += ", and its until condition already held"
			}
			out = append(out, reason)
		}
	}
	for _, s := range j.scenario.Steps {
		for _, f := range s.Faults() {
			if !slices.ContainsFunc(j.run.Record.Faults, func(r evidence.FaultRecord) bool {
				return r.Step == s.Name && r.Kind == f.Kind && scenario.CheckpointName(r.At) == string(f.At) && r.Message == f.Message
			}) {
				out = append(out, fmt.Sprintf("the %s of %s at %s%s is not in the record", f.Kind, s.Name, f.At, maybe(" for %s", f.Message)))
			}
		}
	}
	return out
}

// escaped describes the messages that a command had already acknowledged when the command was
// supposed to be held at a checkpoint.
func (j *judge) escaped() []string {
	var out []string
	for _, s := range j.scenario.Steps {
		autoAcks, err := j.lines([]string{s.Name}, Pairs{"status": "subscribed", "settled": "true"}, "")
		acksManually := s.RoleName() == scenario.RoleProgram && err == nil && len(autoAcks) == 0
		if !acksManually {
			continue
		}
		for _, f := range s.Faults() {
			i := slices.IndexFunc(j.run.Record.States, func(st evidence.StateRecord) bool {
				return st.Step == s.Name && st.Checkpoint == string(f.At) && (f.Message == "" || st.Message == j.e.id(f.Message))
			})
			if f.At == "after-ack" || i < 0 {
				continue
			}
			if st := j.run.Record.States[i]; st.State != nil && st.State.Left == 0 {
				out = append(out, fmt.Sprintf("%s should have waited at %s with %s, but the broker already had the acknowledgement", s.Name, f.At, st.Key))
			}
		}
	}
	return out
}

// maybe formats word, or returns "" if word is empty.
func maybe(format, word string) string {
	if word == "" {
		return ""
	}
	return fmt.Sprintf(format, word)
}

// foreignFaults is like faults for a folder without a record, where crash_injected lines are the
// only evidence.
func (j *judge) foreignFaults() []string {
	var out []string
	for _, s := range j.scenario.Steps {
		for _, f := range s.Faults() {
			where := Pairs{"status": "crash_injected"}
			if f.Message != "" {
				where["messageId"] = j.e.id(f.Message)
			}
			lines, err := j.lines([]string{s.Name}, where, "")
			if err != nil || len(lines) == 0 {
				out = append(out, fmt.Sprintf("nothing shows that the %s of %s at %s%s struck: there is no %s, and no crash_injected line in its log",
					f.Kind, s.Name, f.At, maybe(" for %s", f.Message), evidence.RecordFile))
			}
		}
	}
	return out
}

// ends describes the steps that never started, are still running, have a truncated log, or had an
// unplanned exit that no assertion covers.
func (j *judge) ends() (reasons []string, tail []Evidence) {
	for _, s := range j.scenario.Steps {
		r := j.record(s.Name)
		switch {
		case s.RoleName() == "": // a broker step has no process
		case r.Exit == nil && r.Started.IsZero():
			reasons = append(reasons, s.Name+" was never started")
		case r.Exit == nil:
			reasons = append(reasons, s.Name+" was still running when the run was judged")
		case *r.Exit != r.Planned && !j.assertsExit(s.Name):
			reasons = append(reasons, fmt.Sprintf("%s ended with exit %d%s instead of the planned %d", s.Name, *r.Exit, maybe(" (%s)", r.Signal), r.Planned))
			tail = append(tail, evidenceOf(j.run.LastWords(s.Name))...)
		}
		if cut := j.truncated(s, r); cut != "" {
			reasons = append(reasons, cut)
		}
	}
	return reasons, tail
}

// assertsExit reports whether an assertion covers the step's exit code.
func (j *judge) assertsExit(step string) bool {
	return slices.ContainsFunc(j.e.Assertions, func(a Assertion) bool {
		return a.Measure == "exit" && a.Subject == step
	})
}

// doubt describes a step that violates an exit assertion, or returns "". That step's log is
// unreliable, so only exit assertions can be judged.
func (j *judge) doubt() string {
	for _, a := range j.e.Assertions {
		r := j.record(a.Subject)
		violated := a.Measure == "exit" && r.Exit != nil && !a.Want.Holds(int64(*r.Exit))
		if violated {
			return fmt.Sprintf("%s ended with exit %d%s, expected %s", a.Subject, *r.Exit, maybe(" (%s)", r.Signal), a.Want)
		}
	}
	return ""
}
