// Package page explains runs and tests in a self-contained file: HTML, or Markdown for a test and an overview.
// The sentences about events come from package timeline, and those about results from package assert.
package page

import (
	"crypto/sha256"
	_ "embed" // for the assets
	"encoding/base64"
	"fmt"
	"html/template"
	"io"
	"strings"
	"unicode/utf8"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/report/secret"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

var (
	//go:embed assets/page.html
	layout string
	//go:embed assets/page.css
	style string
	//go:embed assets/step.js
	script string
)

// Limits in characters, which bound the size of a page.
const (
	longestName = 160
	longestText = 1000
)

// Run is a judged run folder.
type Run struct {
	Evidence *evidence.Run
	Lab      *scenario.Lab
	Driver   brokers.Driver
	Report   *assert.Report
	// LastWords is the end of the program's output, if a fault of a test needs that explanation.
	LastWords string
	BuiltIn   bool // the lab is in mqlab's catalogue
	// Code has the source of the built-in consumers, by design.
	Code map[string]scenario.Listing
}

// Page is the content of a file. One of Runs, Overview and Test is set.
type Page struct {
	Title    string
	Index    string // the URL of the overview that leads to this page, if any
	Hidden   bool   // see HideOutcome
	Runs     []summary
	Chart    *chart // of the runs
	Code     []listing
	Overview *overview
	Test     *test
}

// HideOutcome makes the web page of labs open without its results, so that a class can predict them.
func (p *Page) HideOutcome() {
	p.Hidden = true
	if len(p.Runs) == 1 { // the title of a run is its result
		p.Title = p.Runs[0].Lab
	}
}

// class is a CSS class.
type class string

const (
	good class = "good"
	odd  class = "odd"
	bad  class = "bad"
)

// label is a text with a colour.
type label struct {
	Text  string
	Class class
}

// badge returns the word for an outcome.
func badge(o assert.Outcome, held, violated string) label {
	switch o {
	case assert.Held:
		return label{held, good}
	case assert.Violated:
		return label{violated, bad}
	}
	return label{strings.ToUpper(string(o)), odd}
}

// clean hides the secrets and escapes the invisible characters in all texts of the page. The
// templates shorten texts only afterwards, so that no half of a secret remains.
func (p *Page) clean(labs []*scenario.Lab, surroundings []string) *Page {
	filter := secret.New(surroundings, labs...)
	secret.Rewrite(p, func(s string) string { return source.Visible(filter.Hide(s)) })
	return p
}

func labsOfRuns(runs []Run) (all []*scenario.Lab) {
	for _, r := range runs {
		all = append(all, r.Lab)
	}
	return all
}

// HTML writes the page. The page's policy forbids all requests, and all scripts but its own.
func (p *Page) HTML(w io.Writer) error {
	sum := sha256.Sum256([]byte(script))
	t, err := template.New("page").Funcs(template.FuncMap{
		"style":  func() template.CSS { return template.CSS(style) },
		"script": func() template.JS { return template.JS(script) },
		"digest": func() string { return base64.StdEncoding.EncodeToString(sum[:]) },
		"name":   func(s string) string { return oneLine(secret.Shorten(s, longestName)) },
		"text":   func(s string) string { return secret.Shorten(s, longestText) },
	}).Parse(layout)
	if err != nil {
		return err
	}
	return t.Execute(w, p)
}

func oneLine(s string) string { return strings.NewReplacer("\n", `\n`, "\t", `\t`).Replace(s) }

// capital starts one of mqlab's own sentences with a capital letter.
func capital(s string) string {
	_, n := utf8.DecodeRuneInString(s)
	return strings.ToUpper(s[:n]) + s[n:]
}

func plural(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
