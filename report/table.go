package report

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/verdict"
)

func leftOut(f *evidence.Finding) bool {
	reasons := []string{history.LeftOutByOnly, history.LeftOutBySkip, history.LeftOutBySplit, history.LeftOutByFailFast}
	return slices.Contains(reasons, f.Reason)
}

// TableFor writes the path of a message, a row for each fault, the defects, and then the hazards and the verdict.
func (d *Document) TableFor(w io.Writer, screen Width) error {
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
	if findings := d.findings(screen); d.Test.Hazards != nil || len(findings) > 1 {
		lines = append(lines, findings...)
	}
	for _, h := range d.Test.Hazards {
		lines = append(lines, heading(h.ID, h.Text))
	}
	return d.conclude(w, lines, screen)
}

// findings returns the defects, between empty lines.
func (d *Document) findings(screen Width) []string {
	lines := []string{""}
	for _, defect := range d.Defects(d.Test.Name) {
		text := defect.linesFor
		if slices.ContainsFunc(d.Above, defect.readsLike) {
			text = defect.reminderFor
		}
		lines = slices.Concat(lines, text(screen), []string{""})
	}
	return lines
}

// hazards returns a line for each hazard that needs attention. The others share a line for each result, except those
// that do not apply.
func (d *Document) hazards(screen Width) (lines []string) {
	var remarks []string // of the hazards that have passed
	shared, results := map[string][]string{}, []string{"ok"}
	for _, h := range d.Test.Hazards {
		result := d.brief(h.Text)
		switch {
		case h.Status == StatusOK && strings.HasPrefix(h.Text, "ok") && !strings.HasSuffix(h.Text, "provisional"):
			result, remarks = "ok", append(remarks, d.Remarks(h)...)
		case h.Status == StatusNotApplicable:
			continue
		case h.Status != StatusNotTried:
			lines = slices.Concat(lines, screen.wrap(h.Plain()+": ", h.result()), indented(d.Remarks(h), screen))
			continue
		case shared[result] == nil:
			results = append(results, result)
		}
		shared[result] = append(shared[result], h.Plain())
	}
	for _, result := range results {
		switch label, why, explained := strings.Cut(result, ": "); {
		case explained:
			lines = append(lines, screen.wrap(label+": ", fmt.Sprintf("%s (%s)", strings.Join(shared[result], ", "), why))...)
		case shared[result] != nil:
			lines = append(lines, screen.wrap(label+": ", strings.Join(shared[result], ", "))...)
		}
		lines, remarks = append(lines, indented(remarks, screen)...), nil
	}
	return lines
}

// result returns the hazard's text, and for a condition the flag that makes it count.
func (h Hazard) result() string {
	if h.Status == StatusCondition {
		return fmt.Sprintf("safe %s (--strict=%s fails the test instead)", h.Text, h.ID)
	}
	return h.Text
}

// Plain names the hazard for a reader who does not know its ID.
func (h Hazard) Plain() string {
	return cmp.Or(map[string]string{
		"crash": "crashes", "shutdown": "shutdowns", "connection": "broken connections", "instances": "two instances",
		"slow": "slow handlers", "workers": "dying workers", "resend": "resent messages", "order": "message order",
		"malformed": "malformed messages", "poison": "poison messages", "hang": "hanging calls", "effects": "side effects",
		"broker": "broker trouble",
	}[h.ID], h.ID)
}

// GlanceFor writes each defect once, then the hazards, and then the verdict.
func (d *Document) GlanceFor(w io.Writer, screen Width) error {
	if d.Test.Hazards == nil {
		return d.TableFor(w, screen)
	}
	lines := slices.Concat(screen.wrap(heading("baseline", ""), d.Result(0)), d.findings(screen), d.hazards(screen))
	for _, r := range d.Runs[1:] {
		if f := r.Report.Finding; f.Hazard == "" {
			lines = append(lines, screen.sentence(f.Fault+": "+f.String())...)
		}
	}
	if warning := d.Warning(); warning != "" {
		lines = append(lines, screen.wrap("warning: ", warning)...)
	}
	return d.conclude(w, lines, screen)
}

// repeatsEvent reports whether a finding is only the warning that nearly every publisher gets.
func repeatsEvent(f *evidence.Finding) bool {
	return f.Cause == verdict.CauseEventRepeated && f.Warning && f.Tolerated+f.Condition == ""
}

// Warning describes the repeated events of a test, or returns "".
func (d *Document) Warning() string {
	for _, r := range d.Runs {
		if f := r.Report.Finding; repeatsEvent(f) {
			return fmt.Sprintf("%s: %s; %s", f.Described(), f.Reason, f.Advice)
		}
	}
	return ""
}

func heading(name, text string) string { return fmt.Sprintf("%-12s%s", name, text) }

func indented(lines []string, screen Width) (all []string) {
	for _, line := range lines {
		all = append(all, screen.wrap("    ", line)...)
	}
	return all
}

func (d *Document) conclude(w io.Writer, lines []string, screen Width) error {
	if compared := d.Test.Compared; len(compared) > 0 {
		lines = append(lines, screen.wrap("compared: ", strings.Join(compared, ", "))...)
	}
	for _, limit := range slices.Concat(d.Test.Scope, d.Test.Limits) {
		lines = append(lines, screen.sentence(limit)...)
	}
	for _, line := range slices.Concat(lines, d.Test.Objection(), []string{d.Test.Verdict()}) {
		if _, err := fmt.Fprintln(w, source.Printable(line, ' ')); err != nil {
			return err
		}
	}
	return nil
}

// mostRemarks bounds the faults that are shown below a hazard.
const mostRemarks = 5

// Remarks describes the faults of a hazard that need attention, and that no defect explains. Those with the same result share a line.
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
	slices.SortStableFunc(found, func(a, b *evidence.Finding) int { return verdict.Gravity(b) - verdict.Gravity(a) })
	for lines = d.absorbed(h); len(found) > 0; {
		if len(lines) >= mostRemarks {
			return append(lines, fmt.Sprintf("and %d more; --verbose shows every fault", len(found)))
		}
		name, text, before := found[0].Described(), found[0].Brief(), len(found)
		found = slices.DeleteFunc(found, func(f *evidence.Finding) bool { return f.Brief() == text })
		lines = append(lines, andMore(name, before-len(found)-1)+": "+d.brief(text))
	}
	return lines
}

// absorbed describes the faults of a hazard that are conditions, but belong to a defect that fails the test. That defect
// does not mention them.
func (d *Document) absorbed(h Hazard) (lines []string) {
	for _, defect := range d.Defects(d.Test.Name) {
		conditions := slices.DeleteFunc(defect.Others, func(f Defect) bool { return f.Fails() || f.Hazard != h.ID })
		if defect.Fails() && len(conditions) > 0 {
			lines = append(lines, fmt.Sprintf(`%s: shows the defect "%s"`, andMore(conditions[0].Described(), len(conditions)-1), defect.Title))
		}
	}
	return lines
}

func andMore(name string, others int) string {
	if others == 0 {
		return name
	}
	return fmt.Sprintf("%s, and %d more", name, others)
}

// brief drops the advice on more messages from a text, if a finding for the whole test gives that advice.
func (d *Document) brief(text string) string {
	advises := func(r Run) bool {
		return r.Report.Finding.Hazard == "" && r.Report.Finding.Reason == history.NeedsMessages
	}
	if !slices.ContainsFunc(d.Runs, advises) {
		return text
	}
	lack, _, _ := strings.Cut(history.NeedsMessages, ";")
	return strings.Replace(text, history.NeedsMessages, lack, 1)
}
