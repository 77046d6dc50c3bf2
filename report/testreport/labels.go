package testreport

import (
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/steps"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// This file has the words in the columns.

// returning describes a repeated arrival. A worker also reads a job that it will not run, as when it gives the job up.
func (d *defect) returning(arrival steps.Action) string {
	if d.history.Profile.Source.Jobs {
		return "a worker reads the job again"
	}
	return d.arriving(arrival) + " comes again"
}

// label describes a step in a column.
func (d *defect) label(s steps.Action) string {
	if s.Arrives() {
		return "gets " + d.arriving(s)
	}
	return s.String()
}

// arriving names what an arrival brings. If the path has several arrivals, they have numbers.
func (d *defect) arriving(s steps.Action) string {
	noun := "message"
	if s.Last().Verb == moment.Call {
		noun = "request"
	}
	switch {
	case d.Handler(len(d.One)) < 2:
		return "the " + noun
	case s.At == none:
		return "a " + noun
	}
	return fmt.Sprint(noun, " ", d.Handler(s.At)+1)
}

// takeover explains why a step of the subject comes from another instance than the previous one. It returns "" for the
// same instance, and after a crash, where that goes without saying.
func (d *defect) takeover(index int) string {
	switch own := d.steps.Own; {
	case index == 0, own[index].Instance() == own[index-1].Instance():
		return ""
	case d.trial.Overlapped:
		return "another instance"
	case index == d.faultsTurn() && d.kind.Hazard == fault.Crash:
		return ""
	case index > d.faultsTurn() && d.trial.Again != "":
		return "second crash"
	}
	return "restart"
}

// remark says what is special about a step.
func (d *defect) remark(s steps.Action, earlier []steps.Action) string {
	unanswered := s.Struck && d.kind.Hazard == fault.Hang
	switch {
	case s.Result == steps.Failed && unanswered:
		return "no answer"
	case s.Result != steps.Done:
		return string(s.Result)
	case d.notKept(s.Last()):
		return "not kept by the broker"
	case !s.Works():
		return ""
	case d.doneBefore(s, earlier):
		return "again"
	case d.batchSize(s) > 1:
		return fmt.Sprintf("for %d messages", d.batchSize(s))
	}
	return ""
}

// notKept reports whether a moment publishes to a destination for which the broker has kept none of the subject's events.
func (d *defect) notKept(m moment.Moment) bool {
	if m.Verb != moment.Publish {
		return false
	}
	goesThere := func(p history.Publication) bool { return p.To == m.Target }
	return slices.ContainsFunc(d.subject.Unsent, goesThere) && !slices.ContainsFunc(d.subject.Published, goesThere)
}

// doneBefore reports whether a step of the path had already taken effect, in this fault or before it.
func (d *defect) doneBefore(s steps.Action, earlier []steps.Action) bool {
	if s.At == none {
		return false
	}
	return d.finishedEarlier() || steps.Comparison{Own: earlier}.Times(s.At) > 0
}

// batchSize counts the messages of a step that have arrived in this fault. A document may also list earlier ones.
func (d *defect) batchSize(s steps.Action) (size int) {
	var arrived []string
	for _, m := range slices.Concat(d.trial.Timeline.Work, d.trial.Timeline.Recovery) {
		if m.Arrives() {
			arrived = append(arrived, m.Numbers...)
		}
	}
	for _, number := range s.Messages {
		if slices.Contains(arrived, number) {
			size++
		}
	}
	return size
}
