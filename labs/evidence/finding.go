package evidence

import (
	"fmt"
	"slices"
	"strings"
)

// Outcome is the effect of a fault on its messages.
type Outcome string

// The outcomes of a fault.
const (
	Once         Outcome = "once"
	Lost         Outcome = "lost"
	Duplicated   Outcome = "duplicated"
	Stuck        Outcome = "stuck"
	Inconclusive Outcome = "inconclusive"
	NotReached   Outcome = "not reached"
	NotTried     Outcome = "not tried"
)

// Finding is the result of a fault of `mqlab test`. Every report is written from findings.
type Finding struct {
	Fault     string    `json:"fault" jsonschema:"the fault's name"`
	How       string    `json:"how,omitempty" jsonschema:"the action, as in a lab's halt"`
	Where     string    `json:"where,omitempty" jsonschema:"the moment at which the fault struck"`
	Outcome   Outcome   `json:"outcome" jsonschema:"once, lost, duplicated, stuck, inconclusive, not reached or not tried"`
	Warning   bool      `json:"warning,omitempty" jsonschema:"the outcome does not count for the verdict"`
	Tolerated string    `json:"tolerated,omitempty" jsonschema:"the flag that has made a failure a warning: --allow or --accept"`
	Required  bool      `json:"required,omitempty" jsonschema:"the test cannot be SAFE without this fault"`
	Cause     string    `json:"cause,omitempty" jsonschema:"a fixed word for the reason"`
	Reason    string    `json:"reason,omitempty"`
	Advice    string    `json:"advice,omitempty" jsonschema:"how to change the program"`
	Probe     string    `json:"probe,omitempty" jsonschema:"the probe that shows the failure, if the test has several"`
	Messages  []Handled `json:"messages,omitempty"`
	Lab       string    `json:"lab,omitempty" jsonschema:"the file that repeats the fault"`
}

// Handled is the result for a single message.
type Handled struct {
	ID      string  `json:"id"`
	Times   int     `json:"times" jsonschema:"how often the probe shows the message"`
	Outcome Outcome `json:"outcome"`
}

// Failed reports whether the fault has shown a defect.
func (o Outcome) Failed() bool {
	return slices.Contains([]Outcome{Lost, Duplicated, Stuck}, o)
}

// Fails reports whether the finding is a failure that counts for the verdict.
func (f *Finding) Fails() bool { return f.Outcome.Failed() && !f.Warning }

// With returns the IDs of the messages that have an outcome.
func (f *Finding) With(o Outcome) (ids []string) {
	for _, m := range f.Messages {
		if m.Outcome == o {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// String returns the outcome, the affected messages and the reason.
func (f *Finding) String() string {
	text := string(f.Outcome)
	switch {
	case f.Outcome == Once:
		return text
	case f.Tolerated != "":
		text = "tolerated: " + text
	case f.Warning:
		text = "warning: " + text
	case f.Outcome.Failed(), f.Outcome == Inconclusive:
		text = strings.ToUpper(text)
	}
	switch ids := f.With(f.Outcome); {
	case len(ids) == 1:
		text += " " + ids[0]
	case len(ids) > 1:
		text += fmt.Sprintf(" %s and %d more", ids[0], len(ids)-1)
	}
	if f.Probe != "" {
		return fmt.Sprintf("%s: %s (probe: %s)", text, f.Reason, f.Probe)
	}
	return text + ": " + f.Reason
}
