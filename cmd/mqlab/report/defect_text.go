package report

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/source"
)

// Word returns the word with which a defect begins, such as LOST.
func (d Defect) Word() string {
	if !d.Fails() {
		return "CONDITION"
	}
	return strings.ToUpper(string(d.Outcome))
}

// Lines returns a defect as text.
func (d Defect) Lines() []string {
	lines := []string{d.Word() + "  " + d.Title, ""}
	for _, line := range d.Body() {
		lines = append(lines, strings.TrimRight("  "+line, " "))
	}
	if exists(d.Lab) {
		lines = append(lines, "  Reproduce: mqlab run "+source.Shell(d.Lab))
	}
	return lines
}

// Body returns the steps and the account.
func (d Defect) Body() []string {
	lines := stepLines(d.Steps)
	if lines != nil {
		lines = append(lines, "")
	}
	return append(lines, d.Account()...)
}

func stepLines(steps []Step) (lines []string) {
	for _, s := range steps {
		if s.Gap {
			lines = append(lines, "-- "+s.Text+" --")
			continue
		}
		lines = append(lines, fmt.Sprintf("%-13s%s", s.State, s.Text))
		for i, f := range s.Frames {
			lines = append(lines, frameLine([]string{"at", "from"}[min(i, 1)], f))
		}
		if s.Change != nil {
			lines = append(lines, frameLine("for", *s.Change))
		}
	}
	return lines
}

func frameLine(label string, f moment.Frame) string {
	return strings.TrimRight(fmt.Sprintf("    %-5s%s  %s", label, f, strings.TrimSpace(f.Text())), " ")
}

// Account returns what has happened, the advice, and the faults. Each line begins with a label and a colon.
func (d Defect) Account() (lines []string) {
	add := func(label, text string) {
		if line := label + ": " + text; text != "" && !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	if d.ExposedBy != "" {
		add("Observed", d.Fault)
	}
	add("Result", d.Reason)
	add("Also lost", d.Also)
	add("Probe", d.Probe)
	lines = append(lines, d.Notes...)
	if !strings.Contains(d.Reason, d.Exception) {
		add("The program printed", d.Exception)
	}
	advice := ""
	for _, f := range d.faults() {
		if advice = cmp.Or(advice, f.Advice); !d.Fails() {
			add("Safe only if", f.Condition)
		}
	}
	if d.Fails() {
		add("To fix", advice)
	} else {
		add("Remedy", advice)
	}
	add("Found by", d.foundBy())
	return lines
}

func (d Defect) foundBy() string {
	text := cmp.Or(d.ExposedBy, d.Fault)
	if d.Provisional {
		text += " (provisional)"
	}
	var hazards []string
	for _, f := range d.Others {
		if name := cmp.Or(f.Hazard, "baseline"); !slices.Contains(hazards, name) {
			hazards = append(hazards, name)
		}
	}
	if hazards == nil {
		return text
	}
	return fmt.Sprintf("%s; and %d more (%s)", text, len(d.Others), strings.Join(hazards, ", "))
}

// exists reports whether a file is there. A report may have come without its labs.
func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}
