package consumertest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/source"
)

// Choice says which faults a test tries and which failures count.
type Choice struct {
	Dry        bool     // only the baseline run
	All        bool     // the rare faults too, and no limit on crash points
	FailWrites bool     // writes that return an error, too
	StopGroup  bool     // SIGTERM to all processes and a killed worker count for the verdict
	Only       []string // parts of the names of the faults to try; empty means every fault
	Allow      []string // outcomes that count for no fault
	Accept     []string // known failures; see Known
}

// Tolerable lists the outcomes that a user may allow or accept. A stuck program is not among
// them, because it keeps all later faults from being tried.
func Tolerable() []string { return []string{string(evidence.Duplicated), string(evidence.Lost)} }

// Known returns the line that accepts a failure.
func Known(f *evidence.Finding) string {
	return string(f.Outcome) + ": " + strings.Join(strings.Fields(source.Printable(f.Fault, ' ')), " ")
}

// ReadKnown reads a file with a line "OUTCOME: FAULT" for each known failure.
func ReadKnown(f source.File) (known []string, err error) {
	wrong := source.Mistakes{File: f}
	for i, line := range strings.Split(strings.TrimPrefix(f.Text, "\ufeff"), "\n") {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		outcome, fault, _ := strings.Cut(line, ":")
		outcome = strings.ToLower(strings.TrimSpace(outcome))
		if fault == "" || !slices.Contains(Tolerable(), outcome) {
			wrong.At(source.Place{Line: i + 1, Col: 1}, `expected "duplicated: FAULT" or "lost: FAULT", in UTF-8`)
		}
		known = append(known, Known(&evidence.Finding{Outcome: evidence.Outcome(outcome), Fault: fault}))
	}
	return known, wrong.Err()
}

const leftOut = "left out by --only"

func names(part, fault string) bool {
	return strings.Contains(strings.ToLower(fault), strings.ToLower(strings.TrimSpace(part)))
}

func (c *Choice) selects(fault string) bool {
	return len(c.Only) == 0 || slices.ContainsFunc(c.Only, func(part string) bool { return names(part, fault) })
}

// tolerates returns the flag by which a failure does not count, or "".
func (c *Choice) tolerates(f *evidence.Finding) string {
	switch {
	case slices.Contains(c.Allow, string(f.Outcome)):
		return "--allow"
	case slices.Contains(c.Accept, Known(f)):
		return "--accept"
	}
	return ""
}

// checkSelection keeps a test from passing if a part of --only has led to no fault.
func (s *session) checkSelection() {
	for _, part := range s.Only {
		if !slices.ContainsFunc(s.trials[1:], func(t *trial) bool { return t.struck() && names(part, t.Name) }) {
			s.omit(labs.Injection{Name: fmt.Sprintf("faults named %q", part)}, "no such fault has struck; compare --only with the names above").finding.Required = true
		}
	}
}

// partial reports whether the user's choice rules out the word SAFE.
func (s *session) partial() bool {
	return len(s.Only) > 0 || slices.ContainsFunc(s.trials, func(t *trial) bool { return t.finding.Tolerated != "" })
}
