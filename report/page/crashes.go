package page

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/report/crashes"
	"github.com/mqlab/mqlab/scenario"
)

// TableOf returns the outcomes of runs that differ in their design and their crash point.
func TableOf(entries []Entry) (t crashes.Table) {
	for _, e := range entries {
		t = append(t, crashes.Cell{Change: e.Lab.Changed, Outcome: crashes.OutcomeOf(e.Report)})
	}
	return t
}

// OfCrashes returns the page of TableOf: a row for each design, and a column for each checkpoint.
func OfCrashes(entries []Entry, surroundings []string) *Page {
	t := TableOf(entries)
	broker := "a real " + entries[0].Lab.Product
	if slices.ContainsFunc(entries, func(e Entry) bool { return e.Report != nil && e.Report.Simulated }) {
		broker = "a simulated " + entries[0].Lab.Product
	}
	o := &overview{Corner: "design", Groups: make([]group, 1), Lead: []string{
		fmt.Sprintf("Each cell is a run on %s: the consumer dies at that checkpoint of its first order, and a second consumer takes over.", broker),
		"The numbers give the order in which a design passes its checkpoints.",
	}}
	for _, at := range t.Checkpoints() {
		o.Columns = append(o.Columns, string(at))
	}
	tones := map[crashes.Outcome]class{crashes.Once: good, crashes.Unknown: odd}
	for _, name := range t.Designs() {
		design := scenario.Designs()[name]
		row := overviewRow{Name: name, Note: design.Promise}
		for _, at := range t.Checkpoints() {
			c := overviewCell{Column: string(at), Step: slices.Index(design.First, at) + 1}
			if i := t.Index(name, at); i >= 0 {
				word, e := label{string(t[i].Outcome), cmp.Or(tones[t[i].Outcome], bad)}, entries[i]
				c.Tiles = []tile{{word, cmp.Or(e.Skip, e.Error), e.Link}}
			}
			row.Cells = append(row.Cells, c)
		}
		o.Groups[0].Rows = append(o.Groups[0].Rows, row)
	}
	return (&Page{Title: crashes.Question, Overview: o}).clean(labsOf(entries), surroundings)
}
