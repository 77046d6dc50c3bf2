package console

import (
	"bytes"
	"fmt"
	"html"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/report"
)

// Format is the form of a report.
type Format string

// The formats.
const (
	JSON     Format = "JSON"
	JUnit    Format = "JUnit"
	SARIF    Format = "SARIF"
	HTML     Format = "HTML"
	Markdown Format = "Markdown"
)

// PageFormat returns the format that the name of a page asks for.
func PageFormat(file string) Format {
	if slices.Contains([]string{".html", ".htm"}, strings.ToLower(filepath.Ext(file))) {
		return HTML
	}
	return Markdown
}

// pagePolicy is near the beginning of each web page that any release has written.
const pagePolicy = `<meta http-equiv="Content-Security-Policy" content="default-src 'none'`

// beginnings tell a report from any other file.
var beginnings = map[Format]string{
	JSON:     `^\{\s*"schema":\s*\d+,\s*"mqlab":\s*"[^"]*",\s*"exit":`,
	JUnit:    `^(<\?xml[^>]*>)?\s*<testsuite`,
	SARIF:    `^\{\s*"\$schema":\s*"[^"]*sarif`,
	HTML:     `(?s)^<!doctype html>.{0,200}` + regexp.QuoteMeta(pagePolicy),
	Markdown: `^<!-- Written by mqlab\. -->|^# .*\n\n(SAFE|NOT SAFE|PASSED|INCONCLUSIVE|NO VERDICT|The baseline run)\b`,
}

// begins reports whether a file that begins with head is empty, or is a report in this format.
func (f Format) begins(head []byte) bool {
	return len(bytes.TrimSpace(head)) == 0 || regexp.MustCompile(beginnings[f]).Match(head)
}

// writer returns the function that writes a document. A page gets only the errors of its runs, so pages with verdicts
// must come from package page.
func (f Format) writer(d *report.Document) func(io.Writer) error {
	switch f {
	case JSON:
		return d.JSON
	case JUnit:
		return d.JUnit
	case SARIF:
		return func(w io.Writer) error { return d.SARIF(w, repository()) }
	}
	layout := "# mqlab\n\n%s\n"
	if f == HTML {
		layout = "<!doctype html>\n<meta charset=\"utf-8\">\n" + pagePolicy + "\">\n<title>mqlab</title>\n<p>%s</p>\n"
	}
	return func(w io.Writer) error {
		_, err := fmt.Fprintf(w, layout, html.EscapeString(report.NoVerdict+d.Runs[0].Error))
		return err
	}
}
