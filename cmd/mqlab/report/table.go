package report

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/source"
)

// Advice returns the advice for the failures that count. Advice that is a part of other advice is left out.
func (d *Document) Advice() (lines []string) {
	var all []string
	for _, r := range d.Runs {
		if f := r.Report.Finding; f.Advice != "" && f.Fails() && !slices.Contains(all, f.Advice) {
			all = append(all, f.Advice)
		}
	}
	for _, advice := range all {
		repeats := func(other string) bool { return other != advice && strings.Contains(other, advice) }
		if !slices.ContainsFunc(all, repeats) {
			lines = append(lines, "To fix: "+advice+".")
		}
	}
	return lines
}

func leftOut(f *evidence.Finding) bool {
	reasons := []string{history.LeftOutByOnly, history.LeftOutBySkip, history.LeftOutBySplit, history.LeftOutByFailFast}
	return slices.Contains(reasons, f.Reason)
}

// Table writes the path of a message, a row for each fault, and then the hazards and the verdict.
func (d *Document) Table(w io.Writer) error {
	width := 0
	for _, r := range d.Runs {
		if f := r.Report.Finding; !leftOut(f) {
			width = max(width, utf8.RuneCountInString(f.Fault))
		}
	}
	var lines []string
	if d.Test.Units != nil {
		lines = slices.Concat([]string{"the path of a message"}, d.Test.Work(), []string{""})
	}
	for i, r := range d.Runs {
		if f := r.Report.Finding; !leftOut(f) {
			lines = append(lines, fmt.Sprintf("%-*s  %s", width, f.Fault, d.Result(i)))
		}
	}
	if d.Test.Hazards != nil {
		lines = append(lines, "")
	}
	for _, h := range d.Test.Hazards {
		lines = append(append(lines, heading(h.ID, h.Text)), indented(d.Remedies(h))...)
	}
	return d.conclude(w, lines)
}

// Glance writes a line for each hazard, with the faults that need attention below it, and then the verdict.
func (d *Document) Glance(w io.Writer) error {
	if d.Test.Hazards == nil {
		return d.Table(w)
	}
	lines := []string{heading("baseline", d.Result(0))}
	for _, h := range d.Test.Hazards {
		lines = slices.Concat(lines, []string{heading(h.ID, h.Text)}, indented(d.Remarks(h)), indented(d.Remedies(h)))
	}
	for _, r := range d.Runs[1:] {
		if f := r.Report.Finding; f.Hazard == "" {
			lines = append(lines, f.Fault+": "+f.String())
		}
	}
	if warning := d.Warning(); warning != "" {
		lines = append(lines, heading("warning", warning))
	}
	return d.conclude(w, lines)
}

// repeatsEvent reports whether a finding is only the warning that nearly every publisher gets.
func repeatsEvent(f *evidence.Finding) bool {
	return f.Cause == assert.CauseEventRepeated && f.Warning && f.Tolerated+f.Condition == ""
}

// Warning describes the repeated events of a test, or returns "".
func (d *Document) Warning() string {
	for _, r := range d.Runs {
		if f := r.Report.Finding; repeatsEvent(f) {
			return fmt.Sprintf("%s: %s; %s", f.Fault, f.Reason, f.Advice)
		}
	}
	return ""
}

func heading(name, text string) string { return fmt.Sprintf("%-12s%s", name, text) }

func indented(lines []string) (all []string) {
	for _, line := range lines {
		all = append(all, heading("", "  "+line))
	}
	return all
}

func (d *Document) conclude(w io.Writer, lines []string) error {
	for _, line := range slices.Concat(lines, d.Advice(), []string{d.Test.Summary}) {
		if _, err := fmt.Fprintln(w, source.Printable(line, ' ')); err != nil {
			return err
		}
	}
	return nil
}

// mostRemarks bounds the faults that are shown below a hazard.
const mostRemarks = 5

// Remarks returns a line for each fault of a hazard that needs attention, the failures first.
func (d *Document) Remarks(h Hazard) (lines []string) {
	var found []*evidence.Finding
	for _, r := range d.Runs {
		f := r.Report.Finding
		explained := f.Outcome == evidence.NotTried && h.Status == StatusNotTried ||
			f.Reason == history.Unrecovered || f.Reason == history.Filtered
		if f.Hazard == h.ID && f.Reason != "" && !leftOut(f) && !explained && !repeatsEvent(f) {
			found = append(found, f)
		}
	}
	slices.SortStableFunc(found, func(a, b *evidence.Finding) int { return assert.Gravity(b) - assert.Gravity(a) })
	for i, f := range found {
		if i == mostRemarks {
			return append(lines, fmt.Sprintf("and %d more; --verbose shows every fault", len(found)-i))
		}
		text := f.Brief()
		if i > 0 && text == found[i-1].Brief() {
			text = "the same"
		} else if h.Status == StatusCondition { // the heading says so
			text = strings.TrimPrefix(text, "condition: ")
		}
		lines = append(lines, f.Fault+": "+text)
	}
	return lines
}

// Remedies returns the advice for the conditions of a hazard.
func (d *Document) Remedies(h Hazard) (lines []string) {
	for _, r := range d.Runs {
		f := r.Report.Finding
		optional := f.Hazard == h.ID && f.Condition != "" && f.Advice != ""
		if text := "remedy: " + f.Advice; optional && !slices.Contains(lines, text) {
			lines = append(lines, text)
		}
	}
	return lines
}
