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

func leftOut(f *evidence.Finding) bool {
	reasons := []string{history.LeftOutByOnly, history.LeftOutBySkip, history.LeftOutBySplit, history.LeftOutByFailFast}
	return slices.Contains(reasons, f.Reason)
}

// Table writes the path of a message, a row for each fault, the defects, and then the hazards and the verdict.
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
	if findings := d.findings(); d.Test.Hazards != nil || len(findings) > 1 {
		lines = append(lines, findings...)
	}
	for _, h := range d.Test.Hazards {
		lines = append(lines, heading(h.ID, h.Text))
	}
	return d.conclude(w, lines)
}

// findings returns the defects, between empty lines.
func (d *Document) findings() []string {
	lines := []string{""}
	for _, defect := range d.Defects(d.Test.Name) {
		lines = slices.Concat(lines, defect.Lines(), []string{""})
	}
	return lines
}

// hazards returns a line for each hazard that needs attention. The others share a line for each result.
func (d *Document) hazards() (lines []string) {
	var remarks []string // of the hazards that have passed
	shared, results := map[string][]string{}, []string{"ok", "does not apply"}
	for _, h := range d.Test.Hazards {
		result := h.Text
		switch {
		case h.Status == StatusOK && strings.HasPrefix(h.Text, "ok") && !strings.HasSuffix(h.Text, "provisional"):
			result, remarks = "ok", append(remarks, d.Remarks(h)...)
		case h.Status == StatusNotApplicable:
			result = "does not apply"
		case h.Status != StatusNotTried:
			lines = slices.Concat(lines, []string{heading(h.ID, h.Text)}, indented(d.Remarks(h)))
			continue
		case shared[result] == nil:
			results = append(results, result)
		}
		shared[result] = append(shared[result], h.ID)
	}
	for _, result := range results {
		switch label, why, explained := strings.Cut(result, ": "); {
		case explained:
			lines = append(lines, fmt.Sprintf("%s: %s (%s)", label, strings.Join(shared[result], ", "), why))
		case shared[result] != nil:
			lines = append(lines, label+": "+strings.Join(shared[result], ", "))
		}
		lines, remarks = append(lines, indented(remarks)...), nil
	}
	return lines
}

// Glance writes each defect once, then the hazards, and then the verdict.
func (d *Document) Glance(w io.Writer) error {
	if d.Test.Hazards == nil {
		return d.Table(w)
	}
	lines := slices.Concat([]string{heading("baseline", d.Result(0))}, d.findings(), d.hazards())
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
	if compared := d.Test.Compared; len(compared) > 0 {
		lines = append(lines, "compared: "+strings.Join(compared, ", "))
	}
	for _, line := range append(lines, d.Test.Summary) {
		if _, err := fmt.Fprintln(w, source.Printable(line, ' ')); err != nil {
			return err
		}
	}
	return nil
}

// mostRemarks bounds the faults that are shown below a hazard.
const mostRemarks = 5

// Remarks returns a line for each fault of a hazard that needs attention, and belongs to no defect.
func (d *Document) Remarks(h Hazard) (lines []string) {
	var found []*evidence.Finding
	for _, r := range d.Runs {
		f := r.Report.Finding
		explained := f.Defective() || f.Outcome == evidence.NotTried && h.Status == StatusNotTried ||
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
		}
		lines = append(lines, f.Fault+": "+text)
	}
	return lines
}
