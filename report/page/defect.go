package page

import (
	"cmp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/report"
)

// defect is a finding with its two columns, its code and its diff.
type defect struct {
	Word        label
	Title, Text string // Text is as on the terminal
	Left, Right string // the headings; empty if only the steps around the fault are known
	Rows        []stepRow
	Excerpts    []excerpt
	Diff        []report.Change
	DiffTitle   string
	Facts       []fact
}

type stepRow struct {
	Place, Left, Right, Event string
	Differs                   bool
}

type excerpt struct {
	File  string
	Lines []codeLine
}

type codeLine struct {
	Number int
	Text   string
	Marked bool
	Guilty bool // the line to look at first
}

func defectsOf(d *report.Document) (all []defect) {
	for _, found := range d.Defects(d.Test.Name) {
		shown := defect{
			Word: label{found.Word(), odd}, Title: capital(found.Title), Text: strings.Join(found.Body(), "\n"),
			Rows: stepRows(found.Story), Excerpts: excerptsOf(found.Code(), found.Place), Diff: found.Diff, DiffTitle: found.DiffTitle(),
		}
		if found.Fails() {
			shown.Word.Class = bad
		}
		if c := found.Comparison; c != nil {
			shown.Left, shown.Right = c.Left, c.Right
		}
		for _, line := range found.Account() {
			name, text, _ := strings.Cut(line, ": ")
			shown.Facts = append(shown.Facts, fact{Name: name, Text: text})
		}
		all = append(all, shown)
	}
	return all
}

func stepRows(s *report.Story) (rows []stepRow) {
	if s.Comparison != nil {
		for _, r := range s.Comparison.Rows {
			rows = append(rows, stepRow{report.ShortPlace(r.Place), r.Left, r.Right, r.Event, r.Differs})
		}
		return rows
	}
	for _, step := range s.Steps {
		if step.Gap {
			rows = append(rows, stepRow{Event: step.Text})
		} else {
			rows = append(rows, stepRow{Left: step.State, Right: step.Text})
		}
	}
	return rows
}

// excerptsOf returns the code around some lines. Excerpts that touch each other become one. guilty may be nil.
func excerptsOf(frames []moment.Frame, guilty *moment.Frame) (all []excerpt) {
	frames = slices.Clone(frames)
	slices.SortStableFunc(frames, func(a, b moment.Frame) int { return cmp.Or(cmp.Compare(a.File, b.File), a.Line-b.Line) })
	end := 0 // the last line of the latest excerpt
	for i, f := range frames {
		if f.Code == nil {
			all, end = append(all, excerpt{File: f.String()}), -1
			continue
		}
		if i == 0 || f.File != frames[i-1].File || f.First > end+1 {
			all, end = append(all, excerpt{File: f.File}), f.First-1
		}
		e := &all[len(all)-1]
		for ; end+1 < f.First+len(f.Code); end++ {
			here := func(o moment.Frame) bool { return o.File == f.File && o.Line == end+1 }
			e.Lines = append(e.Lines, codeLine{end + 1, f.Code[end+1-f.First], slices.ContainsFunc(frames, here), guilty != nil && here(*guilty)})
		}
	}
	return all
}
