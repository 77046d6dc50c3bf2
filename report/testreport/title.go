package testreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/steps"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

func (d *defect) title() string {
	switch race := d.blame.Race; {
	case d.blame.Sides == evidence.SidesReferences:
		return "without any fault, a message leaves its work in one run and nothing in another"
	case d.history.State.ErasedAtStart(d.finding):
		return "each start of the program erases its earlier work"
	case d.finding.Cause == "never-committed":
		return "without any fault, a part of the work is never committed"
	case d.finding.Cause == "never-acknowledged":
		return "without any fault, a finished job is never acknowledged"
	case d.index == 0 && race != nil:
		return "without any fault, a race between two handlers " + d.effect()
	case d.index == 0 && d.finding.Cause == "hangs" && d.history.Profile.Source.Jobs:
		return "without any fault, a running worker never ends its jobs"
	case d.blame.Sides == evidence.SidesBatch:
		return "without any fault, messages that arrive together leave other data than one by one"
	case d.trial.Kind == "":
		return d.finding.Fault
	case d.trial.Again != "":
		return "a second crash" + d.where() + " " + d.effect()
	case race == nil:
		return d.event() + d.where() + " " + d.effect()
	case race.Rivals[0].Number != race.Rivals[1].Number:
		return "a race between two instances " + d.effect()
	}
	return "a race between two instances for the same message " + strings.Replace(d.effect(), "a message", "it", 1)
}

// event names the fault in a sentence.
func (d *defect) event() string {
	known := map[fault.Hazard]string{
		fault.Crash: "a crash", fault.Shutdown: "a shutdown", fault.Errors: "an error", fault.Workers: "the end of a worker",
		fault.Connection: "a broken connection", fault.Instances: "a second instance", fault.Slow: "a slow handler",
		fault.Resend: "a resend", fault.Order: "another order of messages", fault.Poison: "a message that always fails",
		fault.Hang: "a call without an answer",
	}
	switch {
	case d.kind.Truncates:
		return "a truncated message"
	case d.kind == fault.Backlog:
		return "a start under a large backlog"
	case d.kind == fault.Cancel:
		return "a cancelled consumer"
	case d.kind == fault.RestartBroker, d.kind == fault.BrokerShutdown:
		return "a restart of the broker"
	case d.kind.Hazard == fault.Connection && (d.kind.Error != "" || d.kind.Trouble != 0):
		return "an error"
	}
	return cmp.Or(known[d.kind.Hazard], fmt.Sprintf("the fault %q", d.trial.Fault.Name))
}

// where completes the event in a title, as in " between the commit and the ack".
func (d *defect) where() string {
	first, second := d.noun(d.blame.Before), d.noun(d.blame.After)
	switch gap := d.blame.Gap; {
	case gap == evidence.GapRedelivery, gap == evidence.GapLateMessage: // the fault has struck elsewhere
		return ""
	case gap == evidence.GapFailure && d.kind.Hazard == fault.Hang: // the event names the call
		return ""
	case gap == evidence.GapFailure:
		return " at the " + second
	case d.struckAtFetch():
		return " right after the fetch"
	case first+second == "":
		return ""
	case first == "":
		return " before the " + second
	case second == "":
		return " after the " + first
	case first == second:
		return " between two " + plural(first)
	}
	return " between the " + first + " and the " + second
}

// struckAtFetch reports whether a job is lost from the moment at which the worker has fetched it.
func (d *defect) struckAtFetch() bool {
	return d.finding.Cause == "never-returned" && d.blame.Stretch == 1
}

func (d *defect) noun(s *evidence.BlamedStep) string {
	if s == nil {
		return ""
	}
	m := d.One[d.Head(s.At)]
	removesJob := m.Target == d.history.Profile.Jobs.Server && s == d.blame.Before
	if removesJob && (d.finding.Cause == "never-returned" || d.finding.Cause == "acked-early") {
		return moment.Ack
	}
	return steps.Noun(m)
}

func plural(noun string) string {
	if noun == moment.Publish {
		return "publishes"
	}
	return noun + "s"
}

// effect is the end of a title.
func (d *defect) effect() string {
	switch cause := d.finding.Cause; {
	case cause == "invariant":
		return "breaks an invariant"
	case d.blame.Disordered:
		return "leaves a wrong final state"
	case cause == "bookkeeping":
		return "changes data beside the work"
	case cause == "malformed-accepted":
		return "is handled like a valid one"
	case cause == "event-changed" && d.finding.Outcome == evidence.Lost:
		return "changes an event"
	case d.altersValues():
		return "changes what a message has stored"
	}
	return cmp.Or(map[evidence.Outcome]string{
		evidence.Lost: "loses " + d.object(), evidence.Duplicated: "duplicates " + d.object(),
		evidence.Reordered: "reorders messages", evidence.Stuck: "leaves the program stuck",
	}[d.finding.Outcome], "fails")
}

// object names what was lost or duplicated.
func (d *defect) object() string {
	switch f := d.finding; {
	case f.Cause == "event-lost", f.Cause == "event-changed":
		return "an event"
	case f.Cause == "overwritten":
		return "an update"
	case d.external() != "":
		return "a " + d.external()
	case d.victim.ID != "" && d.victim.Trial != d.index:
		return "an earlier message"
	case f.ExposedBy != "", d.victim.ID == "":
		return "a part of the work"
	}
	return "a message"
}

// altersValues reports whether a message has got all of its writes, and has still left other values.
func (d *defect) altersValues() bool {
	if d.finding.Cause == "redone" {
		return d.finding.Outcome == evidence.Lost
	}
	complete := d.steps.Own != nil && d.steps.Missing() == nil
	if d.finding.Cause != "skipped" || !complete {
		return false
	}
	lacksRow := slices.ContainsFunc(d.victim.Differences, func(other history.Difference) bool { return other.Whole })
	return d.victim.Differences != nil && !lacksRow
}

// external returns "call" or "mail" if only such steps were left out or repeated, and otherwise "".
func (d *defect) external() string {
	harmed := d.steps.Missing()
	if d.finding.Outcome == evidence.Duplicated {
		harmed = d.steps.Repeated()
	}
	if len(harmed) != 1 {
		return ""
	}
	switch harmed[0].Store() {
	case steps.Call, steps.Mail:
		return steps.Noun(harmed[0].Last())
	}
	return ""
}
