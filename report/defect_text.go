package report

import (
	"cmp"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario/source"
)

// Word returns the word with which a defect begins, such as LOST.
func (d Defect) Word() string {
	if !d.Fails() {
		return "CONDITION"
	}
	return strings.ToUpper(string(d.Outcome))
}

// Lines returns a defect as text for a file.
func (d Defect) Lines() []string { return d.linesFor(Unlimited) }

func (d Defect) linesFor(width Width) []string { return append(d.Preview(width), d.reproduce()...) }

// Preview returns the text of a defect whose test is still running, and has not saved its lab.
func (d Defect) Preview(width Width) []string {
	lines := append(width.wrap(d.Word()+"  ", d.Title), "")
	for _, line := range d.bodyFor(width.less(2)) {
		lines = append(lines, strings.TrimRight("  "+line, " "))
	}
	return lines
}

// reminderFor is linesFor for a reader who has seen the preview.
func (d Defect) reminderFor(width Width) []string {
	return slices.Concat(width.wrap(d.Word()+"  ", d.Title+" (see above)"), width.wrap("  Found by: ", d.foundBy()), d.reproduce())
}

// readsLike reports whether two defects differ at most in the further faults that have found them.
func (d Defect) readsLike(other Defect) bool {
	told := func(d Defect) []string {
		return slices.DeleteFunc(d.Preview(Unlimited), func(line string) bool { return strings.HasPrefix(line, "  Found by: ") })
	}
	return slices.Equal(told(d), told(other))
}

func (d Defect) reproduce() []string {
	if !exists(d.Lab) {
		return nil
	}
	return []string{"  Reproduce: mqlab run " + source.Shell(d.Lab)}
}

// Body returns the steps, the code, the diff and the account.
func (d Defect) Body() []string { return d.bodyFor(Unlimited) }

func (d Defect) bodyFor(width Width) (lines []string) {
	for _, block := range [][]string{d.stepsFor(width), d.codeFor(width), d.diffFor(width)} {
		if block != nil {
			lines = append(append(lines, block...), "")
		}
	}
	for _, line := range d.Account() {
		label, text, _ := strings.Cut(line, ": ")
		lines = append(lines, width.wrap(label+": ", text)...)
	}
	return lines
}

// stepsFor returns the two columns. The report of an earlier release has only the steps around the fault.
func (s *Story) stepsFor(width Width) (lines []string) {
	if s.Comparison != nil {
		return s.Comparison.linesFor(width)
	}
	for _, step := range s.Steps {
		if step.Gap {
			lines = append(lines, "-- "+step.Text+" --")
		} else {
			lines = append(lines, width.cut(fmt.Sprintf("%-13s%s", step.State, step.Text)))
		}
	}
	return lines
}

func (c *Comparison) linesFor(width Width) (lines []string) {
	const longestPlace, longestStep, space = 28, 56, 3
	rows := append([]Row{{Left: c.Left, Right: c.Right}}, c.Rows...)
	places, left, right := 0, 0, 0
	for _, r := range rows {
		places, left, right = max(places, columns(ShortPlace(r.Place))), max(left, columns(r.Left)), max(right, columns(r.Right))
	}
	if places = min(places, longestPlace); places > 0 {
		places += space
	}
	left, right = min(left, longestStep), min(right, longestStep)
	if room := int(width.less(places + space)); width != Unlimited {
		left = min(left, max(room/2, room-right))
		right = room - left
	}
	for _, r := range rows {
		if r.Event != "" {
			lines = append(lines, eventLines(r.Event, places+left+space, width)...)
			continue
		}
		place, lefts, rights := Width(places-space).cutStart(ShortPlace(r.Place)), Width(left).hang(r.Left, "  "), Width(right).hang(r.Right, "  ")
		for i := range max(len(lefts), len(rights)) {
			lines = append(lines, strings.TrimRight(padded(place, places)+padded(at(lefts, i), left+space)+at(rights, i), " "))
			place = ""
		}
	}
	return lines
}

// eventLines begins an event in the right column, or as far left of it as its length demands.
func eventLines(event string, column int, width Width) []string {
	if event != Cut {
		event = "-- " + event + " --"
	}
	if width != Unlimited {
		column = max(0, min(column, int(width)-columns(event)))
	}
	return width.wrap(padded("", column), event)
}

func at(lines []string, i int) string {
	if i < len(lines) {
		return lines[i]
	}
	return ""
}

// ShortPlace returns FILE:LINE without the folder, or "" for nil.
func ShortPlace(f *moment.Frame) string {
	switch {
	case f == nil:
		return ""
	case f.Line == 0:
		return f.Function + "()"
	}
	return fmt.Sprintf("%s:%d", path.Base(f.File), f.Line)
}

// Code returns the lines that make the steps around the fault, each once. A commit comes with a statement of its transaction.
func (s *Story) Code() (frames []moment.Frame) {
	for _, step := range s.Steps {
		own := slices.Clone(step.Frames[:min(1, len(step.Frames))])
		if step.Change != nil {
			own = append(own, *step.Change)
		}
		if len(own) == 2 && (own[1].File != own[0].File || own[1].Line < own[0].Line) {
			slices.Reverse(own)
		}
		for _, f := range own {
			if !slices.ContainsFunc(frames, func(o moment.Frame) bool { return o.String() == f.String() }) {
				frames = append(frames, f)
			}
		}
	}
	return frames
}

// codeFor marks the line to look at first. A place is never cut, so that an editor can open it.
func (s *Story) codeFor(width Width) (lines []string) {
	const marker, space, longestPlace = "> ", 2, 36
	places, frames := 0, s.withGuards(s.Code())
	for _, f := range frames {
		if n := columns(f.String()); n <= longestPlace {
			places = max(places, len(marker)+n+space)
		}
	}
	for _, f := range frames {
		place, code := "  "+f.String(), strings.TrimSpace(f.Text())
		if s.Place != nil && f.String() == s.Place.String() {
			place = marker + f.String()
		}
		if columns(f.String()) <= longestPlace || code == "" {
			lines = append(lines, strings.TrimRight(padded(place, places)+width.less(places).cut(code), " "))
		} else {
			lines = append(lines, place, width.cut("      "+code))
		}
	}
	return lines
}

func (s *Story) diffFor(width Width) (lines []string) {
	for _, c := range s.Diff {
		if c.Want != "" {
			lines = append(lines, width.wrap("- ", c.Place+"  "+c.Want)...)
		}
		if c.Got != "" {
			lines = append(lines, width.wrap("+ ", c.Place+"  "+c.Got)...)
		}
	}
	if lines == nil {
		return nil
	}
	return append([]string{s.DiffTitle() + ":"}, lines...)
}

// result returns the reason without the clauses that the diff shows. One that completes a sentence stays.
func (d Defect) result() string {
	reason := ": " + d.Reason
	for _, c := range d.Diff {
		if c.Want != "" && c.Got != "" {
			reason = strings.NewReplacer(": "+c.Text+"; ", ": ", ": "+c.Text, "", "; "+c.Text, "").Replace(reason)
		}
	}
	return strings.TrimPrefix(reason, ": ")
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
	add("Result", d.result())
	add("Also lost", d.Also)
	add("Probe", d.Probe)
	lines = append(lines, d.Notes...)
	if !strings.Contains(d.Reason, d.Exception) {
		add("The program printed", d.Exception)
	}
	if d.Fails() {
		add("To fix", d.advice())
		for _, a := range d.assumables() {
			add("Or --assume "+a.Name, "your deployment ensures that "+a.Condition)
		}
	} else {
		for _, f := range d.faults() {
			add("Safe only if", f.Condition)
		}
		add("Remedy", d.advice())
	}
	add("Found by", d.foundBy())
	return lines
}

// assumables returns the assumptions that together would make a defect a condition, or nil if none would.
func (d Defect) assumables() (all []evidence.Assumable) {
	for _, f := range d.faults() {
		if !f.isConditional() {
			return nil
		}
		if f.Assumable != nil {
			all = append(all, *f.Assumable)
		}
	}
	return all
}

// advice falls back on another fault with the same cause. The advice for another cause may not fit the steps shown.
func (d Defect) advice() (advice string) {
	for _, f := range d.faults() {
		if f.Cause == d.Cause || d.isConditional() {
			advice = cmp.Or(advice, f.Advice)
		}
	}
	return advice
}

func (d Defect) foundBy() string {
	text := cmp.Or(d.Exposure, d.ExposedBy, d.Fault)
	if d.Provisional {
		text += " (provisional)"
	}
	// The last line counts only the faults that fail the test.
	others := slices.DeleteFunc(slices.Clone(d.Others), func(f Defect) bool { return d.Fails() && !f.Fails() })
	var hazards []string
	for _, f := range others {
		if name := cmp.Or(f.Hazard, "baseline"); !slices.Contains(hazards, name) {
			hazards = append(hazards, name)
		}
	}
	if hazards == nil {
		return text
	}
	return fmt.Sprintf("%s; and %d more (%s)", text, len(others), strings.Join(hazards, ", "))
}

// exists reports whether a file is there. A report may have come without its labs.
func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}
