package report

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/source"
)

// Test describes a whole `mqlab test`. Each run of its document has a finding.
type Test struct {
	Outcome     assert.Outcome `json:"outcome" jsonschema:"held: SAFE; violated: NOT SAFE; or inconclusive"`
	Summary     string         `json:"summary" jsonschema:"the last line of the text"`
	Command     []string       `json:"command"`
	Destination string         `json:"destination"`
	Probe       string         `json:"probe"`
	Baseline    string         `json:"baseline" jsonschema:"how the program works without a fault"`
	Started     time.Time      `json:"started"`
	Seconds     float64        `json:"seconds"`
	Starts      int            `json:"starts" jsonschema:"how often the program was started"`
}

// result returns the table cell for the finding of run i.
func (d *Document) result(i int) string {
	f := d.Runs[i].Report.Finding
	if i == 0 && f.Outcome == evidence.Once {
		return fmt.Sprintf("%d of %[1]d once, %s", len(f.Messages), d.Test.Baseline)
	}
	return f.String()
}

// advice returns the advice of all findings, without duplicates.
func (d *Document) advice() (all []string) {
	for _, r := range d.Runs {
		f := r.Report.Finding
		if text := "To fix: " + f.Advice + "."; f.Advice != "" && !slices.Contains(all, text) {
			all = append(all, text)
		}
	}
	return all
}

// Table writes the findings of a test for a terminal.
func (d *Document) Table(w io.Writer) error {
	width := 0
	for _, r := range d.Runs {
		width = max(width, utf8.RuneCountInString(r.Report.Finding.Fault))
	}
	var lines []string
	for i, r := range d.Runs {
		lines = append(lines, fmt.Sprintf("%-*s  %s", width, r.Report.Finding.Fault, d.result(i)))
	}
	for _, line := range slices.Concat(lines, d.advice(), []string{d.Test.Summary}) {
		if _, err := fmt.Fprintln(w, source.Printable(line, ' ')); err != nil {
			return err
		}
	}
	return nil
}

// Markdown writes the findings of a test for a review, with the evidence of each failure.
func (d *Document) Markdown(w io.Writer) error {
	var b strings.Builder
	t := d.Test
	fmt.Fprintf(&b, "# %s\n\n%s\n\n", cell(strings.Join(t.Command, " ")), escaped(t.Summary))
	fmt.Fprintf(&b, "Reads %s on the broker %s. Probe: %s\n\n| fault | result |\n|---|---|\n", cell(t.Destination), cell(d.Runs[0].Broker.String()), cell(t.Probe))
	for i, r := range d.Runs {
		fmt.Fprintf(&b, "| %s | %s |\n", cell(r.Report.Finding.Fault), cell(d.result(i)))
	}
	for _, r := range d.Runs {
		if f := r.Report.Finding; f.Outcome.Failed() {
			var text strings.Builder
			r.Report.Text(&text) //nolint:errcheck // a builder never fails
			block := visible("$ mqlab run " + f.Lab + "\n" + strings.TrimSpace(text.String()))
			fmt.Fprintf(&b, "\n## %s\n\n    %s\n", cell(f.Fault), strings.ReplaceAll(block, "\n", "\n    "))
		}
	}
	_, err := io.WriteString(w, b.String())
	return err
}
