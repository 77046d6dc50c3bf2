// Package explain tells what has happened in a failed fault: the steps around the fault, their source lines, and what the
// program did afterwards. It reads only the history, and changes no verdict.
package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/cmd/mqlab/report"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/steps"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// teller holds the evidence for a story.
type teller struct {
	path
	setup   *history.Setup
	profile *history.Profile
	finding *evidence.Finding
	index   int // of the trial
	trial   *history.Trial
	kind    *fault.Kind
	ids     map[string]string // of the messages, by number
	victim  history.Message   // the first message with the finding's outcome, if there is one
	subject history.Message   // the message whose steps are shown: the victim, if it has any
	steps   steps.Comparison  // of the subject
	rivals  *[2]steps.Attempt // of a race, or nil
}

// Tell returns the story of each finding, or nil for a finding that shows no defect.
func Tell(h *history.History, findings []evidence.Finding) []*report.Story {
	stories, p, ids := make([]*report.Story, len(findings)), newPath(h), map[string]string{}
	for _, m := range h.Messages {
		ids[m.Number] = m.ID
	}
	for i, f := range findings {
		if !f.Defective() {
			continue
		}
		t := &teller{path: p, setup: &h.Setup, profile: &h.Profile, finding: &f, index: h.Exposing(findings, i), trial: &history.Trial{}, ids: ids}
		if t.index >= 0 {
			t.trial = &h.Trials[t.index]
		}
		t.kind = t.trial.FaultKind()
		if t.index >= 0 {
			t.follow(h)
		}
		stories[i] = t.story()
	}
	return stories
}

// follow finds the message whose steps explain the finding.
func (t *teller) follow(h *history.History) {
	run, harmed := h.Run(t.index), h.Harmed(t.index, t.finding)
	if harmed != nil {
		t.victim = *harmed
	}
	race, found := run.Race(t.victim.Number, t.suspect)
	switch {
	case found, !t.losesSharedUpdate():
	case t.index == 0:
		race, found = h.BaselineRace()
	default:
		race, found = run.Race("", t.suspect)
	}
	if found && t.overlaps() {
		t.rivals = &race
	}
	shows := func(m *history.Message) bool {
		if m != nil {
			t.subject, t.steps = *m, t.credible(run.Compare(m.Number))
		}
		return m != nil && t.steps.Own != nil
	}
	if shows(harmed) || harmed != nil && harmed.Trial == t.index || shows(h.Sole(t.index)) {
		return
	}
	for _, m := range h.Messages {
		if m.Trial == t.index && shows(&m) && t.departs() {
			return
		}
	}
	t.subject, t.steps = t.victim, steps.Comparison{}
}

// credible drops the steps that would contradict the finding. To go on with the test, mqlab restarts a stuck program,
// which may then finish the message. And an event without a number may have been taken for that of another message.
func (t *teller) credible(c steps.Comparison) steps.Comparison {
	settles := func(s steps.Step) bool { return s.Last().Settles() }
	if last := len(c.Own) - 1; t.finding.Outcome == evidence.Stuck && last >= 0 && slices.ContainsFunc(c.Redelivery(), settles) {
		rescuer := c.Own[last].Instance()
		c.Own = slices.DeleteFunc(c.Own, func(s steps.Step) bool { return s.AfterFault && s.Instance() == rescuer })
	}
	if stall := t.trial.Stall; stall != nil && stall.Unanswered {
		call, _ := t.trial.Next()
		c.Own = slices.DeleteFunc(c.Own, func(s steps.Step) bool { return s.AfterFault && s.Instance() != call.Instance })
	}
	published := !slices.ContainsFunc(c.Missing(), func(s steps.Step) bool { return s.Store() == steps.Broker })
	guessed := len(t.profile.Unmarked) > 0 && t.trial.Fault.Messages > 1
	if len(c.Own) == 0 || t.finding.Cause == "event-lost" && published && guessed {
		c.Own = nil
	}
	return c
}

// suspect reports whether a step may have changed the data in which the finding shows.
func (t *teller) suspect(s steps.Step) bool {
	if !slices.ContainsFunc(t.one, t.damages) { // the commits of SQLite do not show their tables
		return s.Store() != steps.Broker || !slices.ContainsFunc(t.one, moment.Moment.Changes)
	}
	return slices.ContainsFunc(s.Moments, t.damages)
}

// departs reports whether the subject's steps account for harm that belongs to no message of the fault.
func (t *teller) departs() bool {
	switch {
	case t.victim.ID != "": // an earlier message is gone
		return slices.ContainsFunc(t.steps.Own, func(s steps.Step) bool { return s.Struck }) || t.struckAtSubject()
	case t.finding.Outcome == evidence.Duplicated:
		return slices.ContainsFunc(t.steps.Repeated(), t.suspect)
	}
	return slices.ContainsFunc(t.steps.Missing(), t.suspect)
}

func (t *teller) story() *report.Story {
	sc := t.scene()
	s := &report.Story{
		Title: t.title(sc), Comparison: t.comparison(), Diff: t.diff(), Exception: t.exception(),
		Intricacy: t.trial.Intricacy(), Family: t.family(),
	}
	switch {
	case t.comparesReferences():
		s.Sides = "- one run, + another"
	case t.comparesBatch():
		s.Sides = "- one by one, + together"
	}
	s.Notes = t.notes(s.Comparison)
	for _, b := range sc.beats {
		s.Steps = append(s.Steps, t.step(b))
	}
	if located := slices.IndexFunc(sc.blamed, func(b beat) bool { return t.culprit(b) != nil }); len(sc.blamed) > 0 {
		b := sc.blamed[max(0, located)]
		s.Place = t.culprit(b)
		gap := fmt.Sprintf("%s at %s", t.finding.Outcome, t.identity(b))
		if s.Family == racedCall {
			gap += " in a race"
		}
		s.Gaps = append(s.Gaps, gap)
		if t.repeated() == none { // each repeated write needs a fix of its own
			s.Gaps = append(s.Gaps, fmt.Sprintf("%s in handler %d", s.Family, t.handler(b.at)))
		}
	}
	return s
}

// comparesReferences reports whether the finding is a difference between two runs of one message at a time.
func (t *teller) comparesReferences() bool {
	return t.trial.Experiment != nil && t.trial.Experiment.Erratic
}

// comparesBatch reports whether the finding is a difference between several messages at once and their reference.
func (t *teller) comparesBatch() bool {
	return t.index == 0 && t.trial.Experiment != nil && len(t.differences()) > 0
}

// racedCall is the family of a call or a mail that two instances have both made. A lock cures that, but not the
// repetition after a crash.
const racedCall = "raced-call"

// family names the cause. A missing duplicate check shows under several names, and so does an early ack.
func (t *teller) family() string {
	f := t.finding
	switch {
	case t.trial.Fault.Name != f.Fault: // an observation is made only once
		return f.Fault
	case f.Cause == "raced" && slices.ContainsFunc(t.one, t.posts):
		return racedCall
	case slices.Contains([]string{"uncommitted", "raced", "overran", "copied"}, f.Cause):
		return "redone"
	case f.Cause == "not-consuming" && t.trial.StartedInOutage: // the start needs a fix of its own
		return "failed-start"
	case f.Cause == "not-shown" && t.kind.WhenIdle && t.kind.Error != "": // the write has met a connection that the outage has broken
		return "error-swallowed"
	case f.Cause == "committed-early", f.Cause == "timer-commit",
		t.acksFirst() && slices.Contains([]string{"error-swallowed", "acked-at-stop", "acked-undone"}, f.Cause):
		return "acked-early"
	}
	return f.Cause
}

// event names the fault in a sentence.
func (t *teller) event() string {
	known := map[fault.Hazard]string{
		fault.Crash: "a crash", fault.Shutdown: "a shutdown", fault.Errors: "an error", fault.Workers: "the end of a worker",
		fault.Connection: "a broken connection", fault.Instances: "a second instance", fault.Slow: "a slow handler",
		fault.Resend: "a resend", fault.Order: "another order of messages", fault.Poison: "a message that always fails",
		fault.Hang: "a call without an answer",
	}
	switch {
	case t.kind.Truncates:
		return "a truncated message"
	case t.kind == fault.Backlog:
		return "a start under a large backlog"
	case t.kind == fault.Cancel:
		return "a cancelled consumer"
	case t.kind == fault.RestartBroker, t.kind == fault.BrokerShutdown:
		return "a restart of the broker"
	case t.kind.Hazard == fault.Connection && (t.kind.Error != "" || t.kind.Trouble != 0):
		return "an error"
	}
	return cmp.Or(known[t.kind.Hazard], fmt.Sprintf("the fault %q", t.trial.Fault.Name))
}

func (t *teller) title(sc scene) string {
	switch f := t.finding; {
	case t.comparesReferences():
		return "without any fault, a message leaves its work in one run and nothing in another"
	case t.index == 0 && t.rivals != nil:
		return "without any fault, a race between two handlers " + t.effect()
	case t.comparesBatch():
		return "without any fault, messages that arrive together leave other data than one by one"
	case t.trial.Kind == "":
		return f.Fault
	case t.trial.Again != "":
		return "a second crash" + sc.where + " " + t.effect()
	case t.rivals == nil:
		return t.event() + sc.where + " " + t.effect()
	case t.rivals[0].Message != t.rivals[1].Message:
		return "a race between two instances " + t.effect()
	}
	return "a race between two instances for the same message " + strings.Replace(t.effect(), "a message", "it", 1)
}

func (t *teller) effect() string {
	f, object := t.finding, "a message"
	switch {
	case f.Cause == "invariant":
		return "breaks an invariant"
	case t.disordered():
		return "leaves a wrong final state"
	case f.Cause == "bookkeeping":
		return "changes data beside the work"
	case f.Cause == "malformed-accepted":
		return "is handled like a valid one"
	case f.Cause == "event-changed" && f.Outcome == evidence.Lost:
		return "changes an event"
	case t.altersValues():
		return "changes what a message has stored"
	case f.Cause == "event-lost", f.Cause == "event-changed":
		object = "an event"
	case f.Cause == "overwritten":
		object = "an update"
	case t.external() != "":
		object = "a " + t.external()
	case t.victim.ID != "" && t.victim.Trial != t.index:
		object = "an earlier message"
	case f.ExposedBy != "" || t.victim.ID == "":
		object = "a part of the work"
	}
	return cmp.Or(map[evidence.Outcome]string{
		evidence.Lost: "loses " + object, evidence.Duplicated: "duplicates " + object,
		evidence.Reordered: "reorders messages", evidence.Stuck: "leaves the program stuck",
	}[f.Outcome], "fails")
}

// altersValues reports whether a message has got all of its writes, and has still left other values.
func (t *teller) altersValues() bool {
	f := t.finding
	if f.Cause == "redone" {
		return f.Outcome == evidence.Lost
	}
	lacksRow := slices.ContainsFunc(t.victim.Differences, func(d history.Difference) bool { return d.Whole })
	complete := t.steps.Own != nil && t.steps.Missing() == nil
	return f.Cause == "skipped" && complete && t.victim.Differences != nil && !lacksRow
}

// external returns "call" or "mail" if only such steps were left out or repeated, and otherwise "".
func (t *teller) external() string {
	harmed := t.steps.Missing()
	if t.finding.Outcome == evidence.Duplicated {
		harmed = t.steps.Repeated()
	}
	if len(harmed) != 1 || harmed[0].Store() != steps.Call && harmed[0].Store() != steps.Mail {
		return ""
	}
	return steps.Noun(harmed[0].Last())
}

// Located returns the path of a message with the frames of each moment. A moment's frames begin with the first
// that tells it from other moments.
func Located(h *history.History) moment.Line {
	p := newPath(h)
	located := slices.Clone(p.one)
	for i, m := range p.one {
		located[i].Stack = p.own(m.Stack)
	}
	return located
}
