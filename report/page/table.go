package page

import (
	"cmp"
	"slices"

	"github.com/mqlab/mqlab/servicetest/history"
)

// tableOf returns the evidence for each hazard at each step, or nil. Each tile leads to its fault.
func tableOf(table history.Table, faults []fault) *overview {
	if table == nil {
		return nil
	}
	tones := map[history.CellState]class{history.Cleared: good, history.Impossible: good, history.Failed: bad}
	o := &overview{Corner: "step", Columns: history.Columns(), Groups: make([]group, 1), Lead: []string{
		"SAFE needs evidence in each cell: a fault that has struck at the step and left no trace, or a rule by which none is needed.",
	}}
	for _, step := range table {
		row := overviewRow{Name: step.Name(), Note: step.Line}
		for column, c := range step.Cells() {
			t := tile{Word: label{string(c.State), cmp.Or(tones[c.State], odd)}, Note: c.Why}
			if i := slices.IndexFunc(faults, func(f fault) bool { return f.Name == c.Fault }); i >= 0 {
				t.Link = "#" + faults[i].ID
			}
			row.Cells = append(row.Cells, overviewCell{Column: o.Columns[column], Tiles: []tile{t}})
		}
		o.Groups[0].Rows = append(o.Groups[0].Rows, row)
	}
	return o
}
