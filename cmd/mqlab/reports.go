package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/cmd/mqlab/report"
)

// reports names the files that receive the verdicts in addition to the text output.
type reports struct{ json, junit, html string }

// toOutput is the file name that means standard output.
const toOutput = "-"

func (f *reports) flags(c *cobra.Command) {
	c.Flags().StringVar(&f.json, "json", "", "also write the verdicts to `FILE` as JSON; with -, write JSON to standard output and text to standard error")
	c.Flags().StringVar(&f.junit, "junit", "", "also write the verdicts to `FILE` as JUnit XML; - works as for --json")
	c.Flags().Func("format", "text or json: the former name of --json -", func(format string) error {
		switch format {
		case "json":
			f.json = toOutput
		case "text":
		default:
			return errors.New("the format must be text or json")
		}
		return nil
	})
	c.Flags().Lookup("format").Hidden = true
}

func (f reports) check() error {
	if f.json != "" && f.json == f.junit {
		return usage("--json and --junit cannot both write to %s", f.json)
	}
	if f.html != "" && slices.Contains([]string{f.json, f.junit}, f.html) {
		return usage("--html and another report cannot both write to %s", f.html)
	}
	return nil
}

// clear empties a shard's earlier JSON report, which must not pass for the report of a killed run.
func (f reports) clear(shard report.Shard) {
	if shard.Count > 0 && f.json != toOutput {
		os.Truncate(f.json, 0) //nolint:errcheck // there may be no such file
	}
}

// page returns the writer for the text output.
func (a *app) page(f reports) io.Writer {
	if slices.Contains([]string{f.json, f.junit, f.html}, toOutput) {
		return a.err
	}
	return a.out
}

// write writes the requested reports and, under GitHub Actions, annotations and a step
// summary. Write errors are printed but do not change the verdict.
func (a *app) write(d *report.Document, f reports) {
	a.mention(a.writeReport("JSON", f.json, d.JSON))
	a.mention(a.writeReport("JUnit", f.junit, d.JUnit))
	if os.Getenv("GITHUB_ACTIONS") != "true" {
		return
	}
	workflow := regexp.MustCompile(`\.github/workflows/[^@]+`).FindString(os.Getenv("GITHUB_WORKFLOW_REF"))
	for _, line := range d.Annotations(os.Getenv("GITHUB_WORKSPACE"), workflow) {
		a.say("%s", line)
	}
	if file := os.Getenv("GITHUB_STEP_SUMMARY"); file != "" {
		a.mention(writeTo(file, os.O_APPEND, "GitHub's step summary", d.Summary))
	}
}

// finish writes the reports and returns the document's exit code as an error.
func (a *app) finish(d *report.Document, f reports) error {
	a.write(d, f)
	if d.Exit == exitHeld {
		return nil
	}
	return codeError{d.Exit, nil}
}

func (a *app) writeReport(kind, file string, write func(io.Writer) error) error {
	switch file {
	case "":
		return nil
	case toOutput:
		return write(a.out)
	}
	return writeTo(file, os.O_TRUNC, "the "+kind+" report", write)
}

// writeTo writes a file. how is os.O_TRUNC, os.O_APPEND or os.O_EXCL.
func writeTo(file string, how int, what string, write func(io.Writer) error) error {
	err := os.MkdirAll(filepath.Dir(file), 0o777)
	var f *os.File
	if err == nil {
		f, err = os.OpenFile(file, os.O_WRONLY|os.O_CREATE|how, 0o666)
	}
	if err == nil {
		err = errors.Join(write(f), f.Close())
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", what, err)
	}
	return nil
}
