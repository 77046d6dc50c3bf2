package testreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/verdict"
)

// table returns the table of the history, with the source lines that are known.
func (t *Test) table() history.Table {
	table := slices.Clone(t.History.Table)
	for i, row := range table {
		h := t.History
		if row.Occasion == history.FirstMessage {
			h = h.OfFirstMessage()
		}
		table[i].Line = cmp.Or(row.Line, h.LineAt(row.Position))
	}
	return table
}

// emptyCells describes each row that lacks evidence, as in `"UPDATE stock" at app.py:12 (crash, error)`.
func (t *Test) emptyCells() (rows []string) {
	for _, row := range t.table().Incomplete() {
		text := row.Name()
		if row.Line != "" {
			text += " at " + row.Line
		}
		rows = append(rows, fmt.Sprintf("%s (%s)", text, strings.Join(row.EmptyColumns(), ", ")))
	}
	return rows
}

// scope returns two lines: what a passing verdict is about, and what no test tries.
func (t *Test) scope() []string {
	h := t.History
	if h.Table == nil || verdict.Of(t.Findings) != assert.Held {
		return nil
	}
	steps := 0
	for _, unit := range units.Path(h.Profile.One) {
		steps += unit.Times
	}
	subject := fmt.Sprintf("scope: %s, with %s", t.messages(), count(steps, "step"))
	if masks := len(h.State.Masks); masks > 0 {
		subject += " and " + count(masks, "mask")
	}
	if untouched := h.State.Untouched; len(untouched) > 0 {
		subject += "; never changed: " + firstFew(untouched)
	}
	never := "never tried: power failure, clock jump, a third instance, fault pairs"
	if horizon := h.Course.Waited.Truncate(time.Minute); horizon > 0 {
		never += ", a fault's effects after " + roughly(horizon)
	}
	return []string{subject, never}
}

// messages names what the test has sent.
func (t *Test) messages() string {
	const longest = 60 // characters
	sc := &t.Lab.Scenario
	if sc.Sampled() {
		return "messages like the samples"
	}
	noun, example := "messages like", sc.Message
	switch {
	case sc.Test.Request != "":
		noun, example = "requests like", sc.Test.Request
	case sc.Send != "":
		return "messages like those of --send"
	}
	text := []rune(history.Spaced(example))
	if len(text) > longest {
		text = append(text[:longest-1], '…')
	}
	if later := len(sc.Test.Next); later > 0 {
		return fmt.Sprintf("%s %s and %d more in a life cycle", noun, string(text), later)
	}
	return noun + " " + string(text)
}

func firstFew(names []string) string {
	const most = 4
	if len(names) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:most-1], ", "), len(names)-most+1)
	}
	return strings.Join(names, ", ")
}
