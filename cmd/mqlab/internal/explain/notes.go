package explain

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/cmd/mqlab/report"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// notes says whose steps are shown, and names the differences that neither the reason nor the diff has.
func (t *teller) notes(c *report.Comparison) (notes []string) {
	if c != nil && c.Message != "" && t.victim.ID != "" && c.Message != t.victim.ID {
		notes = append(notes, fmt.Sprintf("Harmed: %s, which was finished earlier; the steps are those of %s", t.victim.ID, c.Message))
	}
	var texts []string
	for _, d := range t.differences() {
		lostEvent := t.finding.Cause == "event-lost" && d.Event() != "" && strings.HasSuffix(t.finding.Reason, d.Event())
		said := lostEvent || strings.Contains(t.finding.Reason, d.Text)
		if !said && (d.Want == "" || d.Got == "") {
			texts = append(texts, d.Text)
		}
	}
	if texts != nil {
		notes = append(notes, "State: "+strings.Join(texts, "; "))
	}
	return notes
}

// exception returns the program's error if it can explain the finding. Only an error of the fault can cause a duplicate.
func (t *teller) exception() string {
	erred := t.kind.Error != "" || t.kind.Hazard == fault.Connection || t.kind.Spoils()
	if !erred && t.finding.Outcome == evidence.Duplicated {
		return ""
	}
	return t.trial.Timeline.Exception
}

func (t *teller) differences() []history.Difference {
	if t.finding.Outcome == evidence.Stuck {
		return nil
	}
	all := slices.Concat(t.victim.Differences, t.trial.Totals)
	if t.finding.ExposedBy == "" {
		return all
	}
	if e := t.trial.Experiment; e != nil {
		all = append(all, e.Bookkeeping...)
	}
	// An observation is about one place, and the trial may have another finding.
	return slices.DeleteFunc(all, func(d history.Difference) bool { return !strings.Contains(t.finding.Reason, d.Text) })
}

func (t *teller) diff() (changes []report.Change) {
	for _, d := range t.differences() {
		if d.Want+d.Got == "" {
			continue
		}
		change := report.Change{Place: d.Place, Want: d.Want, Got: d.Got, Text: d.Text}
		if to := d.Event(); to != "" {
			change.Place = "event to " + to
		}
		changes = append(changes, change)
	}
	return changes
}
