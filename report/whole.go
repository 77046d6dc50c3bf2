package report

import (
	"fmt"
	"io"
	"iter"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/scenario/source"
)

// Tried counts the faults that have struck.
func (t *Test) Tried() (faults int) {
	for _, h := range t.Hazards {
		faults += h.Tried
	}
	return faults
}

// Verdict returns the last line of a single test, or of several kinds of message.
func (d *Document) Verdict() string {
	if d.Test != nil {
		return d.Test.Verdict()
	}
	return d.LastLine
}

// Logs returns Test.Logs of all tests.
func (d *Document) Logs() (logs []string) {
	for _, t := range d.tests() {
		logs = append(logs, t.Logs...)
	}
	return slices.Compact(slices.Sorted(slices.Values(logs)))
}

// Brief names a defect in a few words, as in "LOST at app.py:12".
func (d Defect) Brief() string {
	if d.Place == nil {
		return d.Word() + ": " + d.Title
	}
	return d.Word() + " at " + ShortPlace(d.Place)
}

// Failures yields each defect that fails the tests of one service, with the name of the first test that has it. The kinds of
// message may share the code that has a mistake, and several meetings may need the same cure.
func (d *Document) Failures() iter.Seq2[string, Defect] {
	return func(yield func(string, Defect) bool) {
		var known []Defect
		for _, t := range d.tests() {
			earlier := known
			for _, found := range d.Defects(t.Name) {
				isSame := func(o Defect) bool {
					lacksLine := t.Meeting && o.Hazard == found.Hazard && (o.Place == nil || found.Place == nil)
					return o.Advice == found.Advice && (o.Brief() == found.Brief() || lacksLine)
				}
				if !found.Fails() || slices.ContainsFunc(earlier, isSame) {
					continue
				}
				known = append(known, found)
				if !yield(t.Name, found) {
					return
				}
			}
		}
	}
}

// Planned counts the tests of one service, also those that have not run.
type Planned struct{ Kinds, Meetings int }

// Conclude gives the tests of one service their common verdict, and writes it below a line for each test and each defect.
func (d *Document) Conclude(w io.Writer, planned Planned) error {
	lines := []string{""}
	for _, t := range d.Tests {
		lines = append(lines, t.Name+": "+t.Verdict())
	}
	defects := 0
	for name, found := range d.Failures() {
		defects++
		lines = append(lines, strings.Join(slices.DeleteFunc([]string{found.Word(), name, ShortPlace(found.Place), found.Title}, isEmpty), "  "))
	}
	d.LastLine = verdictOf(d.Tests, defects, planned)
	for _, line := range append(lines, d.LastLine) {
		if _, err := fmt.Fprintln(w, source.Printable(line, ' ')); err != nil {
			return err
		}
	}
	return nil
}

func isEmpty(text string) bool { return text == "" }

func verdictOf(tests []Test, defects int, planned Planned) string {
	ofKinds, ofMeetings := map[assert.Outcome]int{}, map[assert.Outcome]int{}
	var faults, tested, meetings int
	partial := len(tests) < planned.Kinds+planned.Meetings
	var conditions []string
	for _, t := range tests {
		if t.Meeting {
			ofMeetings[t.Outcome]++
			meetings++
		} else {
			ofKinds[t.Outcome]++
			tested++
		}
		faults, partial, conditions = faults+t.Tried(), partial || t.Partial, append(conditions, t.Conditions...)
	}
	kinds := fmt.Sprintf("%d kinds of message", planned.Kinds)
	switch held := ofKinds[assert.Held]; {
	case ofKinds[assert.Violated]+ofMeetings[assert.Violated] > 0:
		return "NOT SAFE: " + counted(defects, "defect") + whereFound(ofKinds[assert.Violated], ofMeetings[assert.Violated], kinds)
	case held < tested:
		return fmt.Sprintf("INCONCLUSIVE: %d of %s have no verdict", planned.Kinds-held, kinds)
	case ofMeetings[assert.Held] < meetings:
		return "INCONCLUSIVE: there is no verdict on the order of " + kinds
	case tests[0].Dry:
		return "The baseline run worked for " + kinds + "; no fault was tried."
	}
	line := fmt.Sprintf("%s: %s found no defect in %s", Passing(partial), counted(faults, "fault"), kinds)
	if conditions = slices.Compact(slices.Sorted(slices.Values(conditions))); conditions != nil {
		line += "; " + counted(len(conditions), "condition")
	}
	return line
}

// whereFound takes the number of kinds and of meetings that have failed.
func whereFound(failed, meetings int, kinds string) string {
	switch {
	case meetings == 0:
		return fmt.Sprintf(" in %d of %s", failed, kinds)
	case failed == 0:
		return " in the order of " + kinds
	}
	return fmt.Sprintf(" in %d of %s, and in their order", failed, kinds)
}

func counted(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
