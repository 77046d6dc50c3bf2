package page

import (
	_ "embed" // for the template
	"io"
	"strings"
	"text/template"

	"github.com/mqlab/mqlab/report/secret"
)

var (
	//go:embed assets/test.md.tmpl
	testMarkdown string
	//go:embed assets/overview.md.tmpl
	overviewMarkdown string
)

// Markdown writes the page of a test or of an overview in words.
func (p *Page) Markdown(w io.Writer) error {
	markdownLayout := testMarkdown
	if p.Overview != nil {
		markdownLayout = overviewMarkdown
	}
	t, err := template.New("page").Funcs(template.FuncMap{"text": prose, "whole": escaped, "code": code, "fenced": fenced}).Parse(markdownLayout)
	if err != nil {
		return err
	}
	return t.Execute(w, p)
}

func prose(s string) string { return escaped(secret.Shorten(s, longestText)) }

// escaped escapes the characters that are special inside a line of Markdown.
func escaped(s string) string {
	var b strings.Builder
	for _, r := range oneLine(s) {
		if strings.ContainsRune("\\`*_~[]|<>&$#", r) {
			b.WriteByte('\\')
		}
		b.WriteRune(r)
	}
	return b.String()
}

func code(s string) string {
	s = oneLine(secret.Shorten(s, longestText))
	if strings.Contains(s, "`") {
		s = " " + s + " "
	}
	return fence(s, "`") + s + fence(s, "`")
}

func fenced(s string) string {
	s = strings.TrimRight(s, "\n")
	return fence(s, "```") + "\n" + s + "\n" + fence(s, "```")
}

// fence lengthens a run of backticks until the text cannot close the run.
func fence(text, ticks string) string {
	for strings.Contains(text, ticks) {
		ticks += "`"
	}
	return ticks
}
