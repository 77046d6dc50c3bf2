package testreport

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/steps"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// This part of the package puts the blame of a finding into words: a title, the steps around the fault with their source lines,
// and two columns of what the program did. The judge has decided which steps those are.

// defect holds a finding, and the parts of the history to which its blame refers.
type defect struct {
	path
	history     *history.History
	finding     *evidence.Finding
	blame       *evidence.Blame
	index       int // of the trial, or -1
	trial       *history.Trial
	kind        *fault.Kind
	differences []history.Difference
	victim      history.Message  // the first message with the finding's outcome, if there is one
	subject     history.Message  // the message whose steps are shown
	steps       steps.Comparison // of the subject
}

// Stories returns the story of each finding, or nil for a finding without a blame; see blame.Assign.
func Stories(h *history.History, findings []evidence.Finding) []*report.Story {
	stories := make([]*report.Story, len(findings))
	for i, f := range findings {
		if f.Blame == nil {
			continue
		}
		index := h.Exposing(findings, i)
		met := h.AsMetBy(index)
		d := &defect{path: newPath(met), history: met, finding: &f, blame: f.Blame, index: index, trial: &history.Trial{}}
		if d.index >= 0 {
			d.lookUpTrial()
		}
		d.kind = d.trial.FaultKind()
		stories[i] = d.story()
	}
	return stories
}

func (d *defect) lookUpTrial() {
	h := d.history
	d.trial, d.differences = &h.Trials[d.index], h.Experiment(d.index).DamageOf(d.finding)
	if m := h.Experiment(d.index).Harmed(d.finding); m != nil {
		d.victim = *m
	}
	if s := d.blame.Subject; s != nil {
		d.subject, d.steps = d.message(s.Number), h.Experiment(d.index).Run(&h.Profile).Compare(s.Number).Without(s.Without)
	}
}

// message returns the message with a number. All experiments use the same numbers, so the trial's own message comes first.
func (d *defect) message(number string) (found history.Message) {
	if d.victim.Number == number {
		return d.victim
	}
	for _, m := range d.history.Messages {
		if m.Number != number {
			continue
		}
		if m.Trial == d.index {
			return m
		}
		found = m
	}
	return found
}

func (d *defect) story() *report.Story {
	s := &report.Story{
		Title: d.title(), Steps: d.stepsAroundGap(), Comparison: d.comparison(), Diff: d.diff(), Exception: d.exception(),
		Intricacy: d.trial.Intricacy(), Family: d.blame.Family, Stretch: d.blame.Stretch, Overwrite: d.overwrite(),
		InBatch: d.trial.Fault.Messages > 1,
	}
	if d.trial.Kind != "" {
		s.Exposure = d.history.Profile.Describe(d.trial.Fault)
	}
	switch d.blame.Sides {
	case evidence.SidesReferences:
		s.Sides = "- one run, + another"
	case evidence.SidesBatch:
		s.Sides = "- one by one, + together"
	}
	if suspects := d.blame.Suspects; len(suspects) > 0 {
		located := slices.IndexFunc(suspects, func(s evidence.BlamedStep) bool { return d.markedLine(s) != nil })
		suspect := suspects[max(0, located)]
		s.Place, s.Gaps = d.markedLine(suspect), d.gaps(suspect)
	}
	s.InLibrary, s.Notes = s.Place == nil && d.struckInLibrary(), d.notes(s)
	return s
}

// overwrite returns the first column that has another value after a message of a life cycle has come late, or "".
func (d *defect) overwrite() string {
	i := slices.IndexFunc(d.differences, func(other history.Difference) bool { return !other.Whole && !other.Surplus })
	if i < 0 || slices.IsSorted(d.victim.Sequence) {
		return ""
	}
	return d.differences[i].Place
}

// struckInLibrary reports whether a crash does harm at a step that has no line, although other steps have theirs.
func (d *defect) struckInLibrary() bool {
	if d.blame.Stretch == 0 || d.sites == nil {
		return false
	}
	return d.lineAt(history.PlannedAt(d.One, d.trial.Fault)) == nil
}

// gaps returns the texts by which a report recognizes the other faults that show the same defect.
func (d *defect) gaps(suspect evidence.BlamedStep) []string {
	atLine := fmt.Sprintf("%s at %s", d.finding.Outcome, d.identity(suspect))
	if d.blame.Family == evidence.FamilyRacedCall {
		atLine += " in a race"
	}
	if d.blame.Repeated { // each repeated write needs a fix of its own
		return []string{atLine}
	}
	return []string{atLine, fmt.Sprintf("%s in handler %d", d.blame.Family, d.Handler(suspect.At))}
}

// stepsAroundGap lists the steps that the blame names.
func (d *defect) stepsAroundGap() (list []report.Step) {
	b := d.blame
	if b.Before != nil {
		list = append(list, d.describe(*b.Before))
	}
	if b.Gap != "" {
		list = append(list, report.Step{Text: d.gap(), Gap: true})
	}
	if b.After != nil {
		list = append(list, d.describe(*b.After))
	}
	for _, s := range b.Others {
		list = append(list, d.describe(s))
	}
	return list
}

// gap says what has come between two steps.
func (d *defect) gap() string {
	switch d.blame.Gap {
	case evidence.GapError, evidence.GapFailure:
		return d.kind.Error
	case evidence.GapRival:
		return "another handler can change " + d.blame.Table
	case evidence.GapRedelivery:
		return "the message comes again"
	case evidence.GapLateMessage:
		return fmt.Sprintf("message %d comes late", d.blame.Late)
	}
	return strings.TrimPrefix(d.event(), "a ")
}

// Located returns the path of a message with the frames of each moment. A moment's frames begin with the first
// that tells it from other moments.
func Located(h *history.History) moment.Line {
	p := newPath(h)
	located := slices.Clone(p.One)
	for i, m := range p.One {
		located[i].Stack = p.own(m.Stack)
	}
	return located
}
