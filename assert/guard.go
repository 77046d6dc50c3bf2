package assert

import (
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/source"
)

// spoiled says why nothing can be concluded from the run, and shows it.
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
		ends, tail := j.ends() // before the faults: who ended early is why they did not strike
		reasons, shown = append(reasons, ends...), tail
		reasons = append(append(reasons, j.faults()...), j.escaped()...)
	}
	reasons = append(reasons, j.run.Unreadable()...)
	for i := range reasons {
		reasons[i] = source.Printable(reasons[i], ' ')
	}
	return reasons, shown
}

// faults names every declared fault that did not strike: without it the run is
// a happy path under another name.
func (j *judge) faults() []string {
	var out []string
	for _, f := range j.run.Record.Faults {
		if f.Struck < f.Wanted {
			reason := fmt.Sprintf("the %s of %s at %s%s did not strike: %d of %d, %d matching arrivals were seen",
				f.Kind, f.Step, f.At, maybe(" for %s", f.Message), f.Struck, f.Wanted, f.Seen)
			if f.Late > 0 {
				reason += ", and what it waits for had come before"
			}
			out = append(out, reason)
		}
	}
	for _, s := range j.scenario.Steps {
		for _, f := range s.Faults() {
			if !slices.ContainsFunc(j.run.Record.Faults, func(r evidence.FaultRecord) bool {
				return r.Step == s.Name && r.Kind == f.Kind && labs.CheckpointName(r.At) == string(f.At) && r.Message == f.Message
			}) {
				out = append(out, fmt.Sprintf("the %s of %s at %s%s is not in the record", f.Kind, s.Name, f.At, maybe(" for %s", f.Message)))
			}
		}
	}
	return out
}

// escaped names the messages that a command was thought to have in hand when the
// broker had their acknowledgement already: nothing had kept the command waiting.
func (j *judge) escaped() []string {
	var out []string
	for _, s := range j.scenario.Steps {
		forgets, err := j.lines([]string{s.Name}, Pairs{"status": "subscribed", "settled": "true"}, "")
		for _, f := range s.Faults() {
			i := slices.IndexFunc(j.run.Record.States, func(st evidence.StateRecord) bool {
				return st.Step == s.Name && st.Checkpoint == string(f.At) && (f.Message == "" || st.Message == j.e.id(f.Message))
			})
			if s.RoleName() != labs.RoleProgram || f.At == "after-ack" || i < 0 || err != nil || len(forgets) > 0 {
				continue
			}
			if st := j.run.Record.States[i]; st.State != nil && st.State.Left == 0 {
				out = append(out, fmt.Sprintf("%s was to wait at %s with %s, but the broker had the acknowledgement by then", s.Name, f.At, st.Key))
			}
		}
	}
	return out
}

// maybe is the format with its word, or nothing without one.
func maybe(format, word string) string {
	if word == "" {
		return ""
	}
	return fmt.Sprintf(format, word)
}

// foreignFaults does the same for a folder without a record, where only the
// crash_injected line tells.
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

// ends names the steps that never started, still run, ended otherwise than
// planned while no assertion asks for their exit, or whose log was cut.
func (j *judge) ends() (reasons []string, tail []Evidence) {
	for _, s := range j.scenario.Steps {
		r := j.record(s.Name)
		switch {
		case s.RoleName() == "": // a look at the broker is no process
		case r.Exit == nil && r.Started.IsZero():
			reasons = append(reasons, s.Name+" was never started")
		case r.Exit == nil:
			reasons = append(reasons, s.Name+" was still running when the run was judged")
		case *r.Exit != r.Planned && !j.asked(s.Name):
			reasons = append(reasons, fmt.Sprintf("%s ended with exit %d%s, planned was %d", s.Name, *r.Exit, maybe(" (%s)", r.Signal), r.Planned))
			tail = append(tail, evidenceOf(j.run.LastWords(s.Name))...)
		}
		if cut := j.cut(s, r); cut != "" {
			reasons = append(reasons, cut)
		}
	}
	return reasons, tail
}

// asked reports whether an assertion judges the step's exit itself.
func (j *judge) asked(step string) bool {
	return slices.ContainsFunc(j.e.Assertions, func(a Assertion) bool { return a.Measure == "exit" && a.Subject == step })
}

// doubt names a step that ended otherwise than an assertion wants: that is for
// the assertion to say, and what the step wrote, or did not, is no proof.
func (j *judge) doubt() string {
	for _, a := range j.e.Assertions {
		if r := j.record(a.Subject); a.Measure == "exit" && r.Exit != nil && !a.Want.Holds(int64(*r.Exit)) {
			return fmt.Sprintf("%s ended with exit %d%s, wanted was %s", a.Subject, *r.Exit, maybe(" (%s)", r.Signal), a.Want)
		}
	}
	return ""
}
