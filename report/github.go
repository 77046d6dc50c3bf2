package report

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/observe/moment"
)

// mostAnnotations is the number of errors that GitHub shows for a step.
const mostAnnotations = 10

// Annotations returns a GitHub workflow command for each defect, test and lab that did not hold.
// An annotation points to the line, the test or the failed assertion if that file is below root, and
// otherwise to the workflow.
func (d *Document) Annotations(root, workflow string) []string {
	var out []string
	add := func(file string, line int, title, text string) {
		place := ""
		if file == "" {
			file, line = workflow, 1
		}
		if file != "" {
			place = fmt.Sprintf("file=%s,line=%d,", inProperty(file), max(line, 1))
		}
		out = append(out, fmt.Sprintf("::error %stitle=%s::%s", place, inProperty(title), inData(text)))
	}
	for _, t := range d.tests() {
		for _, a := range d.annotationsOf(t, root) {
			add(a.file, a.line, a.title, a.text)
		}
	}
	for _, l := range d.labs() {
		r := l.worst()
		if harmless := r.Outcome == assert.Held || r.Outcome == assert.Skipped; harmless || r.Test != "" {
			continue
		}
		title := fmt.Sprintf("%s: %s", l.name, r.Outcome.Word())
		if u := d.unstable(l.name); u != "" {
			title = fmt.Sprintf("%s is unstable: %s", l.name, u)
		}
		file, line, text := r.annotation()
		add(within(root, file), line, title, text)
	}
	if rest := len(out) - (mostAnnotations - 1); rest > 1 {
		out = out[:mostAnnotations-1]
		add("", 0, fmt.Sprintf("%d more failures", rest), "The job summary lists every failure.")
	}
	return out
}

type annotation struct {
	file        string
	line        int
	title, text string
}

// annotationsOf returns an annotation at the line of each failure. The others share one at the test.
func (d *Document) annotationsOf(t Test, root string) (all []annotation) {
	rest := []string{t.explained()}
	for _, defect := range d.Defects(t.Name) {
		switch p := defect.quotedPlace(); {
		case !defect.Fails():
		case p != nil && sourceWithin(root, *p) != "":
			title := fmt.Sprintf("%s: %s: %s", t.Name, defect.Word(), defect.Title)
			all = append(all, annotation{sourceWithin(root, *p), p.Line, title, strings.Join(append(defect.Body(), t.Verdict()), "\n")})
		default:
			rest = append(rest, defect.Lines()...)
		}
	}
	if t.Standing() != assert.Held && (all == nil || len(rest) > 1) {
		all = append(all, annotation{within(root, t.File), t.Line, fmt.Sprintf("%s: %s", t.Name, t.Standing()), strings.Join(rest, "\n")})
	}
	return all
}

// worst returns the lab's run with the worst outcome.
func (l *lab) worst() *Run {
	for _, o := range []assert.Outcome{assert.Violated, Failed, assert.Inconclusive, assert.Held} {
		if i := slices.IndexFunc(l.runs, func(r *Run) bool { return r.Outcome == o }); i >= 0 {
			return l.runs[i]
		}
	}
	return l.runs[0]
}

// annotation returns the location and the message for a run that did not hold.
func (r *Run) annotation() (file string, line int, text string) {
	if r.Report == nil {
		return "", 0, r.Error
	}
	line, lines := 0, r.Report.Plain
	for _, res := range r.Report.Results {
		if res.Outcome == r.Outcome {
			line = res.Line
			res = res.InWords()
			lines = append([]string{res.Name + ": " + cmp.Or(res.Reason, res.Difference())}, lines...)
			break
		}
	}
	return r.Report.File, line, strings.Join(append(slices.Clone(lines[:min(len(lines), shownLines)]), "evidence: "+r.Dir), "\n")
}

// shownLines is the maximum number of report lines in an annotation or a summary cell.
const shownLines = 10

// within returns the file's path relative to root, or "" if the file does not exist below
// root. Built-in labs have no files on disk.
func within(root, file string) string {
	if _, err := os.Stat(file); err != nil {
		return ""
	}
	return relative(root, file)
}

// sourceWithin is within for a line of the program. A job that only merges reports may have no checkout, so there it
// is enough that the test has found the file.
func sourceWithin(root string, f moment.Frame) string {
	if _, err := os.Stat(filepath.Join(root, ".git")); err != nil && f.Code != nil {
		return relative(root, f.File)
	}
	return within(root, f.File)
}

// quotedPlace returns the place of a defect with its code, which only the steps have. It may return nil.
func (d Defect) quotedPlace() *moment.Frame {
	for _, s := range d.Steps {
		frames := s.Frames
		if s.Change != nil {
			frames = append(slices.Clone(frames), *s.Change)
		}
		for _, f := range frames {
			if d.Place != nil && f.String() == d.Place.String() {
				return &f
			}
		}
	}
	return d.Place
}

func relative(root, file string) string {
	abs, err := filepath.Abs(file)
	if err == nil {
		file, err = filepath.Rel(root, abs)
	}
	if err != nil || !filepath.IsLocal(file) {
		return ""
	}
	return filepath.ToSlash(file)
}

func inData(s string) string {
	return strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A").Replace(visible(s))
}

func inProperty(s string) string {
	return strings.NewReplacer(":", "%3A", ",", "%2C").Replace(inData(s))
}

// Summary writes a Markdown table with a row per lab.
func (d *Document) Summary(w io.Writer) error {
	var b strings.Builder
	for _, t := range d.tests() {
		fmt.Fprintf(&b, "\n**%s**: %s\n", cell(t.Name), escaped(t.explained()))
		if t.Hazards != nil {
			b.WriteString("\n")
		}
		for _, h := range t.Hazards {
			fmt.Fprintf(&b, "- %s: %s\n", cell(h.ID), cell(h.Text))
		}
		for _, defect := range d.Defects(t.Name) {
			fmt.Fprintf(&b, "\n<pre>%s</pre>\n", escaped(strings.Join(defect.Lines(), "\n")))
		}
	}
	b.WriteString("\n| lab | outcome | broker | details |\n|---|---|---|---|\n")
	for _, l := range d.labs() {
		r := l.worst()
		outcome := r.Outcome.Word()
		if u := d.unstable(l.name); u != "" {
			outcome = "**unstable**: " + u
		} else if len(l.runs) > 1 {
			outcome += fmt.Sprintf(", %d runs", len(l.runs))
		}
		what := cmp.Or(r.Skip, r.Error)
		if r.Report != nil {
			what = strings.Join(append(slices.Clone(r.Report.Plain[:min(len(r.Report.Plain), shownLines)]), r.Report.Sum()), "\n")
		}
		fmt.Fprintf(&b, "| %s | %s | %s | %s |\n", cell(l.name), outcome, cell(r.Broker.String()), cell(what))
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// markup matches the characters that are special in Markdown or HTML.
var markup = regexp.MustCompile("[\\\\`*_~\\[\\]|<>&]")

// maxCell is the maximum number of characters in a cell. GitHub rejects summaries over 1 MiB.
const maxCell = 500

func cell(s string) string {
	if r := []rune(s); len(r) > maxCell {
		s = string(r[:maxCell]) + "…"
	}
	return escaped(s)
}

// escaped escapes s for Markdown.
func escaped(s string) string {
	s = markup.ReplaceAllStringFunc(visible(s), func(c string) string { return fmt.Sprintf("&#%d;", c[0]) })
	return strings.ReplaceAll(strings.TrimSpace(s), "\n", "<br>")
}
