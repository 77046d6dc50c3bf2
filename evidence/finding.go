package evidence

import (
	"cmp"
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
	Reordered    Outcome = "reordered"
	Stuck        Outcome = "stuck"
	SetAside     Outcome = "set aside" // only for a single message, which is a dead letter or malformed
	Inconclusive Outcome = "inconclusive"
	NotReached   Outcome = "not reached"
	NotTried     Outcome = "not tried"
)

// Finding is the result of a fault of `mqlab test`. Every report is written from findings.
type Finding struct {
	Fault       string     `json:"fault" jsonschema:"the fault's name"`
	Description string     `json:"description,omitempty" jsonschema:"what the fault does, in words that may change from release to release"`
	Hazard      string     `json:"hazard,omitempty" jsonschema:"the event of production for which the fault stands"`
	How         string     `json:"how,omitempty" jsonschema:"the action, as in a lab's halt"`
	Where       string     `json:"where,omitempty" jsonschema:"the moment at which the fault struck"`
	ExposedBy   string     `json:"exposedBy,omitempty" jsonschema:"for an observation: the fault after which it was made"`
	Outcome     Outcome    `json:"outcome" jsonschema:"once, lost, duplicated, reordered, stuck, inconclusive, not reached or not tried"`
	Warning     bool       `json:"warning,omitempty" jsonschema:"the outcome does not count for the verdict"`
	Tolerated   string     `json:"tolerated,omitempty" jsonschema:"the flag that has made a failure a warning: --allow or --accept"`
	Condition   string     `json:"condition,omitempty" jsonschema:"set if the failure does not count: the program is safe only if this holds"`
	Assumable   *Assumable `json:"assumable,omitempty" jsonschema:"set if the failure counts, but --assume would make it a condition"`
	Required    bool       `json:"required,omitempty" jsonschema:"the test cannot be SAFE without this fault"`
	Topic       string     `json:"topic,omitempty" jsonschema:"for such a fault: its entry on the manual's page Why not SAFE?"`
	Provisional bool       `json:"provisional,omitempty" jsonschema:"the test has ended before a repetition of the fault could confirm the failure"`
	Cause       string     `json:"cause,omitempty" jsonschema:"a fixed word for the reason"`
	Reason      string     `json:"reason,omitempty"`
	Also        string     `json:"also,omitempty" jsonschema:"the reason for a loss beside a stuck program"`
	Advice      string     `json:"advice,omitempty" jsonschema:"how to change the program"`
	Probe       string     `json:"probe,omitempty" jsonschema:"the probe that shows the failure, if the test has several"`
	Harmed      []string   `json:"harmed,omitempty" jsonschema:"for a failure that --accept can tolerate: the places that its line must name"`
	Messages    []Handled  `json:"messages,omitempty"`
	Lab         string     `json:"lab,omitempty" jsonschema:"the file that repeats the fault"`
	About       *About     `json:"about,omitempty" jsonschema:"what the reason names, as data"`
	Blame       *Blame     `json:"blame,omitempty" jsonschema:"for a defect: the steps of the program that explain it"`
}

// Assumable is a fact about a deployment that would rule a failure out.
type Assumable struct {
	Name      string `json:"name" jsonschema:"the value of --assume"`
	Condition string `json:"condition" jsonschema:"what that flag asserts"`
}

// About holds what the reason of a finding names, so that no program has to search that sentence.
type About struct {
	Differences []Difference `json:"differences,omitempty" jsonschema:"the differences that the reason states"`
	Event       string       `json:"event,omitempty" jsonschema:"the destination of the event that is missing, repeated or transient"`
	Call        string       `json:"call,omitempty" jsonschema:"the request or the mail that was repeated"`
	Marker      string       `json:"marker,omitempty" jsonschema:"the table from which a later message deletes the duplicate marker"`
	Place       string       `json:"place,omitempty" jsonschema:"for an observation: the place or the write that differs outside the probes"`
	Quotes      []string     `json:"quotes,omitempty" jsonschema:"the steps, faults, errors and invariants that the reason quotes"`
}

// Difference identifies a way in which the stores differ from those of a run without the fault.
type Difference struct {
	Place string `json:"place"`
	Text  string `json:"text"`
}

// Handled is the result for a single message.
type Handled struct {
	ID      string  `json:"id"`
	Times   int     `json:"times" jsonschema:"how often the probe shows the message"`
	Outcome Outcome `json:"outcome"`
}

// Failed reports whether the fault has shown a defect.
func (o Outcome) Failed() bool {
	return slices.Contains([]Outcome{Lost, Duplicated, Reordered, Stuck}, o)
}

// Fails reports whether the finding is a failure that counts for the verdict.
func (f *Finding) Fails() bool { return f.Outcome.Failed() && !f.Warning }

// Defective reports whether the finding is a failure that counts, or a condition.
func (f *Finding) Defective() bool { return f.Fails() || f.Outcome.Failed() && f.Condition != "" }

// Described returns what the fault does. The finding of an earlier release has only its name.
func (f *Finding) Described() string { return cmp.Or(f.Description, f.Fault) }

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
	if f.Provisional {
		final := *f
		final.Provisional = false
		return final.String() + " (provisional)"
	}
	text := string(f.Outcome)
	switch {
	case f.Outcome == Once && f.Reason == "":
		return text
	case f.Outcome == Once:
		return text + "; " + f.Reason
	case f.Tolerated != "":
		text = "tolerated: " + text
	case f.Condition != "":
		text = "condition: " + text
	case f.Warning:
		text = "warning: " + text
	case f.Outcome.Failed(), f.Outcome == Inconclusive:
		text = strings.ToUpper(text)
	}
	text += f.list(f.Outcome) + ": " + f.Reason
	if f.Probe != "" {
		text += " (probe: " + f.Probe + ")"
	}
	if f.Also != "" {
		text += "; also LOST" + f.list(Lost) + ": " + f.Also
	}
	return text
}

// Brief is String without the IDs of the messages.
func (f *Finding) Brief() string {
	if f.Outcome == Once && f.Reason != "" {
		return f.Reason
	}
	anonymous := *f
	anonymous.Messages = nil
	return anonymous.String()
}

// Sentence is String for a finding that stands alone.
func (f *Finding) Sentence() string {
	if f.Outcome == Once && f.Reason == "" && !f.Provisional {
		return "every message was handled once"
	}
	return f.String()
}

// list names the messages with an outcome, after a space.
func (f *Finding) list(o Outcome) string {
	switch ids := f.With(o); len(ids) {
	case 0:
		return ""
	case 1:
		return " " + ids[0]
	default:
		return fmt.Sprintf(" %s and %d more", ids[0], len(ids)-1)
	}
}
