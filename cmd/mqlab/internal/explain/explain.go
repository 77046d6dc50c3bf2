// Package explain tells what has happened in a failed fault: the steps around the fault, their source lines, and what the
// program did afterwards. It reads only the history, and changes no verdict.
package explain

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/cmd/mqlab/report"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// teller holds the evidence for a story.
type teller struct {
	path
	setup   *history.Setup
	finding *evidence.Finding
	trial   *history.Trial
	kind    *fault.Kind
	victim  history.Message // the first message with the finding's outcome, if there is one
	after   moment.Line     // the work for the victim after the fault, if it is known
}

// Tell returns the story of each finding, or nil for a finding that shows no defect.
func Tell(h *history.History, findings []evidence.Finding) []*report.Story {
	stories, p := make([]*report.Story, len(findings)), newPath(h)
	for i, f := range findings {
		if !f.Defective() {
			continue
		}
		t := &teller{path: p, setup: &h.Setup, finding: &f, trial: &history.Trial{}}
		if n := h.Exposing(findings, i); n >= 0 {
			t.trial = &h.Trials[n]
		}
		victims := f.With(f.Outcome)
		isVictim := func(m history.Message) bool {
			inOtherWorld := t.trial.Experiment != nil && t.trial != &h.Trials[m.Trial]
			return slices.Contains(victims, m.ID) && !inOtherWorld
		}
		if n := slices.IndexFunc(h.Messages, isVictim); n >= 0 {
			t.victim = h.Messages[n]
		}
		if l := t.trial.Timeline.Recovery; slices.ContainsFunc(l, t.aboutVictim) {
			t.after = l
		}
		t.kind = t.trial.FaultKind()
		stories[i] = t.story()
	}
	return stories
}

func (t *teller) aboutVictim(m moment.Moment) bool {
	return slices.Contains(m.Numbers, t.victim.Number) || slices.Contains(m.About, t.victim.Number)
}

func (t *teller) story() *report.Story {
	sc := t.scene()
	s := &report.Story{
		Title: t.title(sc), Notes: t.notes(), Exception: t.trial.Timeline.Exception, Intricacy: t.trial.Intricacy(),
		Family: t.family(), Path: t.overview(sc),
	}
	for _, b := range sc.beats {
		s.Steps = append(s.Steps, t.step(b))
	}
	for _, b := range sc.blamed {
		s.Place = cmp.Or(s.Place, t.place(b))
	}
	for _, b := range sc.blamed[:min(1, len(sc.blamed))] {
		s.Gaps = append(s.Gaps, fmt.Sprintf("%s at %s", t.finding.Outcome, t.identity(b)))
		if t.repeated() == none { // each repeated write needs a fix of its own
			s.Gaps = append(s.Gaps, fmt.Sprintf("%s in handler %d", s.Family, t.handler(b.at)))
		}
	}
	return s
}

// family names the cause. A missing duplicate check shows under several names, and so does an early ack.
func (t *teller) family() string {
	f := t.finding
	switch {
	case t.trial.Fault.Name != f.Fault: // an observation is made only once
		return f.Fault
	case slices.Contains([]string{"uncommitted", "raced", "overran", "copied"}, f.Cause):
		return "redone"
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
	case t.kind.Hazard == fault.Connection && (t.kind.Error != "" || t.kind.Trouble != 0):
		return "an error"
	}
	return cmp.Or(known[t.kind.Hazard], fmt.Sprintf("the fault %q", t.trial.Fault.Name))
}

func (t *teller) title(sc scene) string {
	f := t.finding
	if t.trial.Kind == "" {
		return f.Fault
	}
	object := "a message"
	if f.Cause == "event-lost" {
		object = "an event"
	} else if f.ExposedBy != "" || t.victim.ID == "" {
		object = "a part of the work"
	}
	effect := map[evidence.Outcome]string{
		evidence.Lost: "loses " + object, evidence.Duplicated: "duplicates " + object,
		evidence.Reordered: "reorders messages", evidence.Stuck: "leaves the program stuck",
	}[f.Outcome]
	switch f.Cause {
	case "invariant":
		effect = "breaks an invariant"
	case "malformed-accepted":
		effect = "is handled like a valid one"
	}
	return t.event() + sc.where + " " + cmp.Or(effect, "fails")
}

// Located returns the path of a message with the frames of each moment. A moment's frames begin with the first
// that tells it from other moments.
func Located(h *history.History) moment.Line {
	p := newPath(h)
	located := slices.Clone(p.one)
	for i, m := range p.one {
		located[i].Stack = m.Stack[p.telling(m.Stack):]
	}
	return located
}
