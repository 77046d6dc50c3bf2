package testreport

import (
	"fmt"
	"strings"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/scenario/fault"
)

// notes says whose steps are shown, names the differences that neither the reason nor the diff has, and explains a
// missing line.
func (d *defect) notes(s *report.Story) (notes []string) {
	if c := s.Comparison; d.showsAnotherMessage(c) {
		notes = append(notes, fmt.Sprintf("Harmed: %s, which was finished earlier; the steps are those of %s", d.victim.ID, c.Message))
	}
	var texts []string
	for _, other := range d.differences {
		if other.Want+other.Got == "" && !other.StatedBy(d.finding) {
			texts = append(texts, other.Text)
		}
	}
	if texts != nil {
		notes = append(notes, "State: "+strings.Join(texts, "; "))
	}
	if s.Place == nil && d.finding.Fails() && d.history.Setup.Lines {
		notes = append(notes, "No line: "+d.whyNoLine())
	}
	return notes
}

func (d *defect) whyNoLine() string {
	switch suspects := d.blame.Suspects; {
	case d.history.State.ErasedAtStart(d.finding):
		return "the cause is in the code that starts the program"
	case d.struckAtFetch():
		return "the cause is the way in which the worker fetches its jobs, and mqlab finds no line for a fetch"
	case d.blame.OffPath && d.index == 0: // no fault has made any code run
		return "the evidence points to no single step"
	case d.blame.OffPath:
		return "the cause is a setting, or code that runs only after a fault"
	case d.sites == nil && d.history.NoLines != "":
		return d.history.NoLines
	case d.sites == nil && d.history.Setup.Choice.Dry:
		return "a dry run that fails looks for no lines; leave out --dry"
	case d.sites == nil:
		return "mqlab could not follow a message through your code"
	case len(suspects) > 0:
		return fmt.Sprintf(`a library makes the step "%s", and no single line of yours waits for it`, d.describe(suspects[0]).Text)
	}
	return "the evidence points to no single step of an ordinary message"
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
