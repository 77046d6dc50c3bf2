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
)

// Annotations are GitHub's workflow commands, one a lab that did not hold: it shows
// them in the file that the assertion stands in, if that lies in the folder root.
func (d *Document) Annotations(root string) []string {
	var out []string
	for _, l := range d.labs() {
		r := l.worst()
		if r.Outcome == assert.Held || r.Outcome == assert.Skipped {
			continue
		}
		title := fmt.Sprintf("%s: %s", l.name, r.Outcome)
		if u := d.unstable(l.name); u != "" {
			title = fmt.Sprintf("%s is unstable: %s", l.name, u)
		}
		place, text := r.wrong(root)
		out = append(out, fmt.Sprintf("::error %stitle=%s::%s", place, inProperty(title), inData(text)))
	}
	return out
}

// worst is the run that stands for all of a lab.
func (l *lab) worst() *Run {
	for _, o := range []assert.Outcome{assert.Violated, Failed, assert.Inconclusive, assert.Held} {
		if i := slices.IndexFunc(l.runs, func(r *Run) bool { return r.Outcome == o }); i >= 0 {
			return l.runs[i]
		}
	}
	return l.runs[0]
}

// wrong says where and what.
func (r *Run) wrong(root string) (place, text string) {
	if r.Report == nil {
		return "", r.Error
	}
	line, lines := 0, r.Report.Plain
	for _, res := range r.Report.Results {
		if res.Outcome == r.Outcome {
			line = res.Line
			lines = append([]string{res.Name + ": " + cmp.Or(res.Reason, res.Difference())}, lines...)
			break
		}
	}
	if file := within(root, r.Report.File); file != "" {
		place = fmt.Sprintf("file=%s,line=%d,", inProperty(file), max(line, 1))
	}
	return place, strings.Join(append(slices.Clone(lines[:min(len(lines), shownLines)]), "evidence: "+r.Dir), "\n")
}

// shownLines bounds what an annotation says.
const shownLines = 10

// within is a file's path from the folder root, or nothing if it does not lie there:
// the files of built-in labs lie nowhere.
func within(root, file string) string {
	abs, err := filepath.Abs(file)
	if err == nil {
		_, err = os.Stat(abs)
	}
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

// Summary writes one table in GitHub's Markdown, a row a lab.
func (d *Document) Summary(w io.Writer) error {
	var b strings.Builder
	b.WriteString("\n| lab | outcome | broker | what |\n|---|---|---|---|\n")
	for _, l := range d.labs() {
		r := l.worst()
		outcome := string(r.Outcome)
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

// markup is what Markdown or HTML acts on in a cell.
var markup = regexp.MustCompile("[\\\\`*_~\\[\\]|<>&]")

// maxCell bounds a cell, in characters; GitHub refuses a summary of more than a MiB.
const maxCell = 500

func cell(s string) string {
	if r := []rune(s); len(r) > maxCell {
		s = string(r[:maxCell]) + "…"
	}
	return escaped(s)
}

// escaped returns a text that Markdown shows as it is.
func escaped(s string) string {
	s = markup.ReplaceAllStringFunc(visible(s), func(c string) string { return fmt.Sprintf("&#%d;", c[0]) })
	return strings.ReplaceAll(strings.TrimSpace(s), "\n", "<br>")
}
