package history

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/source"
)

// Choice says which faults a test tries and which failures count.
type Choice struct {
	Dry        bool     `json:"dry,omitempty"`        // only the baseline run
	All        bool     `json:"all,omitempty"`        // the rare faults too, and no limit on crash points
	FailWrites bool     `json:"failWrites,omitempty"` // writes that return an error, too
	StopGroup  bool     `json:"stopGroup,omitempty"`  // the hazard workers counts for the verdict
	Only       []string `json:"only,omitempty"`       // parts of the names of the faults to try; empty means all
	Allow      []string `json:"allow,omitempty"`      // outcomes that count for no fault
	Accept     []string `json:"accept,omitempty"`     // known failures; see Known
}

// Names reports whether an argument of --only is a part of a fault's name.
func Names(part, fault string) bool {
	return strings.Contains(strings.ToLower(fault), strings.ToLower(strings.TrimSpace(part)))
}

// Selects reports whether the user wants a fault.
func (c *Choice) Selects(fault string) bool {
	return len(c.Only) == 0 || slices.ContainsFunc(c.Only, func(part string) bool { return Names(part, fault) })
}

// Tolerates returns the flag by which a fault's outcome does not count, or "".
func (c *Choice) Tolerates(fault string, o evidence.Outcome) string {
	switch {
	case slices.Contains(c.Allow, string(o)):
		return "--allow"
	case slices.Contains(c.Accept, Known(fault, o)):
		return "--accept"
	}
	return ""
}

// Tolerable lists the outcomes that a user may allow or accept. A stuck program is not among
// them, because it keeps all later faults from being tried.
func Tolerable() []evidence.Outcome { return []evidence.Outcome{evidence.Duplicated, evidence.Lost} }

// Known returns the line that accepts a failure.
func Known(fault string, o evidence.Outcome) string {
	return string(o) + ": " + strings.Join(strings.Fields(source.Printable(fault, ' ')), " ")
}

// ReadKnown reads a file with a line "OUTCOME: FAULT" for each known failure.
func ReadKnown(f source.File) (known []string, err error) {
	wrong := source.Mistakes{File: f}
	for i, line := range strings.Split(strings.TrimPrefix(f.Text, "\ufeff"), "\n") {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		word, fault, _ := strings.Cut(line, ":")
		outcome := evidence.Outcome(strings.ToLower(strings.TrimSpace(word)))
		if fault == "" || !slices.Contains(Tolerable(), outcome) {
			wrong.At(source.Place{Line: i + 1, Col: 1}, `expected "duplicated: FAULT" or "lost: FAULT", in UTF-8`)
		}
		known = append(known, Known(fault, outcome))
	}
	return known, wrong.Err()
}
