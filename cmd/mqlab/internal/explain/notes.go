package explain

import (
	"fmt"
	"strings"

	"github.com/mqlab/mqlab/cmd/mqlab/report"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/fault"
)

// notes says whose steps are shown, and names the differences that neither the reason nor the diff has.
func (d *defect) notes(c *report.Comparison) (notes []string) {
	if d.showsAnotherMessage(c) {
		notes = append(notes, fmt.Sprintf("Harmed: %s, which was finished earlier; the steps are those of %s", d.victim.ID, c.Message))
	}
	var texts []string
	for _, other := range d.differences {
		inDiff := other.Want != "" && other.Got != ""
		if !inDiff && !other.StatedBy(d.finding) {
			texts = append(texts, other.Text)
		}
	}
	if texts != nil {
		notes = append(notes, "State: "+strings.Join(texts, "; "))
	}
	return notes
}

// showsAnotherMessage reports whether the columns are about another message than the harmed one.
func (d *defect) showsAnotherMessage(c *report.Comparison) bool {
	if c == nil || c.Message == "" {
		return false
	}
	return d.victim.ID != "" && d.victim.ID != c.Message
}

// exception returns the program's error if it can explain the finding. Only an error of the fault can cause a duplicate.
func (d *defect) exception() string {
	erred := d.kind.Error != "" || d.kind.Hazard == fault.Connection || d.kind.Spoils()
	if !erred && d.finding.Outcome == evidence.Duplicated {
		return ""
	}
	return d.trial.Timeline.Exception
}

func (d *defect) diff() (changes []report.Change) {
	for _, other := range d.differences {
		if other.Want+other.Got == "" {
			continue
		}
		change := report.Change{Place: other.Place, Want: other.Want, Got: other.Got, Text: other.Text}
		if to := other.Event(); to != "" {
			change.Place = "event to " + to
		}
		changes = append(changes, change)
	}
	return changes
}
