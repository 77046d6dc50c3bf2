package testreport

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/steps"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/scenario/fault"
)

// comparison returns the two columns that show a finding, or nil if the steps of its message are unknown.
func (d *defect) comparison() *report.Comparison {
	if d.blame.Race != nil {
		rival := "instance"
		if d.index == 0 {
			rival = "handler"
		}
		return &report.Comparison{Left: "one " + rival, Right: "another " + rival, Rows: abridged(d.raceRows())}
	}
	switch {
	case d.steps.Own == nil, d.kind.Spoils() && d.finding.Outcome != evidence.Lost, d.repeatsUnseen(), d.history.State.ErasedAtStart(d.finding):
		return nil
	}
	return &report.Comparison{Message: d.subject.ID, Left: "without the fault", Right: "with the fault", Rows: abridged(joined(folded(d.rows(), d.trial.Timeline.Endless)))}
}

// finishedEarlier reports whether the subject belongs to an earlier trial.
func (d *defect) finishedEarlier() bool { return d.subject.Trial != d.index }

// repeatsUnseen reports whether an earlier message was duplicated by writes that do not mention it. The columns would
// show those writes as left out.
func (d *defect) repeatsUnseen() bool {
	if slices.ContainsFunc(d.steps.Own, steps.Action.Works) {
		return false
	}
	return d.finishedEarlier() && d.finding.Outcome == evidence.Duplicated
}

// rows holds the subject's steps against the path.
func (d *defect) rows() (rows []report.Row) {
	c, fault := d.steps, d.faultsTurn()
	if d.finishedEarlier() {
		rows = withEvent(rows, "finished before this fault")
	}
	for _, r := range c.Rows() {
		if r.Own == none {
			rows = append(rows, d.pathRow(r.Path)...)
			continue
		}
		if r.Own == 0 && fault == 0 {
			rows = withEvent(rows, d.faultEvent())
		}
		rows = d.withOwn(rows, r)
		if r.Own+1 == fault {
			rows = withEvent(rows, d.faultEvent())
		}
	}
	if d.blame.Subject.ComesLater {
		rows = withEvent(rows, "it comes again later in the test")
	}
	return rows
}

// faultsTurn counts the subject's steps that precede the fault. An error follows the step that it has hit.
func (d *defect) faultsTurn() int {
	own := d.steps.Own
	if i := slices.IndexFunc(own, func(s steps.Action) bool { return s.Struck }); i >= 0 && d.kind.Error != "" {
		return i + 1
	}
	if i := slices.IndexFunc(own, func(s steps.Action) bool { return s.AfterFault }); i >= 0 {
		return i
	}
	return len(own)
}

func (d *defect) faultEvent() string {
	switch {
	case d.kind.Error != "":
		return strings.Replace(d.kind.Error, " had ", " has ", 1)
	case d.kind.Hazard == fault.Shutdown:
		return d.history.Profile.StopSignal()
	}
	return strings.TrimPrefix(d.event(), "a ")
}

// withEvent adds something that happens to the program.
func withEvent(rows []report.Row, event string) []report.Row {
	return append(rows, report.Row{Event: event})
}

// pathRow returns the row of a step that only the path has at this point. The first arrival needs none.
func (d *defect) pathRow(index int) []report.Row {
	s := d.steps.Path[index]
	if index == 0 && s.Arrives() {
		return nil
	}
	row := report.Row{Place: d.lineAt(s.At), Left: d.label(s)}
	if slices.ContainsFunc(d.steps.Missing(), func(m steps.Action) bool { return m.At == s.At }) {
		row.Right, row.Differs = "(left out)", true
		if d.finishedEarlier() { // it has got this step then
			row.Right, row.Differs = "(not repeated)", false
		}
		if stalled := d.blame.Subject.Stalled; stalled != nil && slices.Contains(s.Positions, *stalled) {
			row.Right = s.String() + " (stalled)"
		}
	}
	return []report.Row{row}
}

// withOwn adds a step of the subject, and the events that lead to it.
func (d *defect) withOwn(rows []report.Row, r steps.Row) []report.Row {
	s, earlier := d.steps.Own[r.Own], d.steps.Own[:r.Own]
	if event := d.takeover(r.Own); event != "" {
		rows = withEvent(rows, event)
	}
	if s.Arrives() {
		if d.returns(s, earlier) {
			return withEvent(rows, d.returning(s))
		}
		if r.Own == 0 && s.At <= 0 { // the first arrival goes without saying
			return rows
		}
	}
	row := report.Row{Place: d.lineAt(s.At), Right: d.label(s)}
	if remark := d.remark(s, earlier); remark != "" {
		row.Right += " (" + remark + ")"
	}
	if r.Path == none {
		row.Differs = row.Right != ""
		return append(rows, row)
	}
	row.Left = d.label(d.steps.Path[r.Path])
	row.Differs = s.Works() && row.Right != row.Left
	return append(rows, row)
}

// returns reports whether an arrival repeats an earlier one, in this fault or before it.
func (d *defect) returns(arrival steps.Action, earlier []steps.Action) bool {
	switch {
	case len(earlier) == 0:
		return d.finishedEarlier()
	case arrival.At == none:
		return slices.ContainsFunc(earlier, steps.Action.Arrives)
	}
	return slices.ContainsFunc(earlier, func(s steps.Action) bool { return s.Arrives() && s.At == arrival.At })
}
