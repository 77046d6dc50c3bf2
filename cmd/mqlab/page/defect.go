package page

import (
	"strings"

	"github.com/mqlab/mqlab/cmd/mqlab/report"
	"github.com/mqlab/mqlab/gate/moment"
)

// defect is a finding with its path and its code.
type defect struct {
	Word        label
	Title, Text string // Text is as on the terminal
	Path, Steps []step
	Facts       []fact
}

type step struct {
	Gap         bool
	State, Text string
	Excerpts    []excerpt // innermost first
}

type excerpt struct {
	Place string
	Lines []codeLine
}

type codeLine struct {
	Number int
	Text   string
	Marked bool
}

func defectsOf(d *report.Document) (all []defect) {
	for _, found := range d.Defects(d.Test.Name) {
		shown := defect{Word: label{found.Word(), odd}, Title: capital(found.Title), Path: stepsOf(found.Path), Steps: stepsOf(found.Steps)}
		if found.Fails() {
			shown.Word.Class = bad
		}
		shown.Text = strings.Join(found.Body(), "\n")
		for _, line := range found.Account() {
			name, text, _ := strings.Cut(line, ": ")
			shown.Facts = append(shown.Facts, fact{Name: name, Text: text})
		}
		all = append(all, shown)
	}
	return all
}

func stepsOf(steps []report.Step) (all []step) {
	for _, s := range steps {
		shown := step{Gap: s.Gap, State: s.State, Text: s.Text}
		for _, f := range s.Frames {
			shown.Excerpts = append(shown.Excerpts, excerptOf(f))
		}
		all = append(all, shown)
	}
	return all
}

func excerptOf(f moment.Frame) excerpt {
	e := excerpt{Place: f.String()}
	for i, text := range f.Code {
		e.Lines = append(e.Lines, codeLine{Number: f.First + i, Text: text, Marked: f.First+i == f.Line})
	}
	return e
}
