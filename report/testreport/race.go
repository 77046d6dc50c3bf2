package testreport

import (
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/steps"
	"github.com/mqlab/mqlab/report"
)

// raceRows shows two handlers statement by statement, in the order of time.
func (d *defect) raceRows() (rows []report.Row) {
	race, line := d.blame.Race, d.history.Profile.Many
	if !race.InBatch {
		line = d.history.Experiment(d.index).Run(&d.history.Profile).Line()
	}
	byPosition := map[int]report.Row{}
	var positions []int
	for side, rival := range race.Rivals {
		for _, i := range rival.Moments {
			if i >= len(line) { // hiding a secret has changed the line since the blame was assigned
				continue
			}
			m := line[i]
			if m.Provisional || m.Rest {
				continue
			}
			row := report.Row{Place: d.lineOfStatement(m), Left: d.statement(m, rival.Number)}
			if side == 1 {
				row.Left, row.Right = "", row.Left
			}
			byPosition[i], positions = row, append(positions, i)
		}
	}
	slices.Sort(positions)
	for _, i := range positions {
		rows = append(rows, byPosition[i])
	}
	return rows
}

func (d *defect) statement(m moment.Moment, number string) string {
	text := steps.Describe(moment.Line{m})
	switch {
	case m.Arrives():
		return "gets " + d.message(number).ID
	case m.Commits() && m.Verb == moment.Send:
		text = "COMMIT"
	case m.Failed:
		text += " (failed)"
	case m.Unchanged && !m.Reads:
		text += " (changed no row)"
	case d.wasHeld(m):
		text += " (delayed)"
	}
	return text
}

// wasHeld reports whether the fault has held a moment back.
func (d *defect) wasHeld(m moment.Moment) bool {
	held := d.trial.Before
	if held == nil {
		return false
	}
	return held.Time.Equal(m.Time) && held.Instance == m.Instance
}
