package console

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/report"
)

// Reports names the files that receive the verdicts in addition to the text output.
type Reports struct{ json, junit, sarif, html, page string }

// toOutput is the file name that means standard output.
const toOutput = "-"

// Flags adds --json, --junit and --sarif to a command.
func (f *Reports) Flags(c *cobra.Command) {
	c.Flags().StringVar(&f.json, "json", "", "also write the verdicts to `FILE` as JSON; with -, write JSON to standard output and text to standard error")
	c.Flags().StringVar(&f.junit, "junit", "", "also write the verdicts to `FILE` as JUnit XML; - works as for --json")
	c.Flags().StringVar(&f.sarif, "sarif", "", "also write the failures with their source lines to `FILE` as SARIF; - works as for --json")
}

// PageFlags adds --html and --report to a command that runs labs.
func (f *Reports) PageFlags(c *cobra.Command) {
	c.Flags().StringVar(&f.html, "html", "", "also write a web page to `FILE`; an index keeps the page of each run in a folder beside it")
	c.Flags().StringVar(&f.page, "report", "", "also write a report to `FILE`: a web page if the name ends in .html, otherwise Markdown")
}

// AliasHTML adds --html to a command that has its own --report.
func AliasHTML(c *cobra.Command) {
	c.Flags().Func("html", "the same as --report, for a `FILE` whose name ends in .html", func(file string) error {
		if PageFormat(file) != HTML {
			return errors.New("the name must end in .html")
		}
		return c.Flags().Set("report", file)
	})
}

// EachPage calls write for the files of --html and --report.
func (f Reports) EachPage(write func(format Format, file string) error) error {
	var errs []error
	for _, t := range f.pages() {
		if t.file != "" {
			errs = append(errs, write(t.format, t.file))
		}
	}
	return errors.Join(errs...)
}

// check refuses two reports in the same file.
func (f Reports) check() error {
	flagOf := map[string]string{} // by file
	for _, r := range [][2]string{{"json", f.json}, {"junit", f.junit}, {"sarif", f.sarif}, {"html", f.html}, {"report", f.page}} {
		flag, file := r[0], r[1]
		if earlier, taken := flagOf[file]; taken && file != "" {
			return exit.Usagef("--%s and --%s cannot both write to %s", earlier, flag, file)
		}
		flagOf[file] = flag
	}
	return nil
}

func (f Reports) targets() []target {
	return append([]target{{JSON, f.json}, {JUnit, f.junit}, {SARIF, f.sarif}}, f.pages()...)
}

func (f Reports) pages() []target { return []target{{HTML, f.html}, {PageFormat(f.page), f.page}} }

// Page returns the writer for the text output.
func (c *Console) Page(f Reports) io.Writer {
	if slices.Contains([]string{f.json, f.junit, f.sarif, f.html, f.page}, toOutput) {
		return forText(c.Err)
	}
	return forText(c.Out)
}

// WriteReports writes the requested reports and, under GitHub Actions, annotations and a step
// summary. A write error is printed here, and ExitCode takes it into account.
func (c *Console) WriteReports(d *report.Document, f Reports) {
	for _, t := range []target{{JSON, f.json}, {JUnit, f.junit}, {SARIF, f.sarif}} {
		c.Mention(c.WriteReport(t.format, t.file, t.format.writer(d)))
	}
	if !inActions() {
		return
	}
	workflow := regexp.MustCompile(`\.github/workflows/[^@]+`).FindString(os.Getenv("GITHUB_WORKFLOW_REF"))
	for _, line := range d.Annotations(os.Getenv("GITHUB_WORKSPACE"), workflow) {
		c.Lock()
		io.WriteString(c.Err, line+"\n") //nolint:errcheck // standard error is the last resort
		c.Unlock()
	}
	if file := os.Getenv("GITHUB_STEP_SUMMARY"); file != "" {
		c.Mention(WriteTo(file, os.O_APPEND, "GitHub's step summary", d.Summary))
	}
}

// repository returns the root of the checkout, or else the working directory.
func repository() string {
	here, _ := os.Getwd() // paths then stay as they are
	for dir := here; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, ".git")); err == nil {
			return dir
		}
	}
	return cmp.Or(os.Getenv("GITHUB_WORKSPACE"), here)
}

// Finish writes the reports and returns the document's exit code as an error.
func (c *Console) Finish(d *report.Document, f Reports) error {
	c.WriteReports(d, f)
	if d.Exit == exit.Held {
		return nil
	}
	return exit.With(d.Exit, nil)
}

// WriteTo writes a file. how is os.O_TRUNC or os.O_APPEND.
func WriteTo(file string, how int, what string, write func(io.Writer) error) error {
	return writeFile(file, how, 0o666, what, write)
}

// CreatePrivate writes a new file that only the user can read, because it may hold a secret that mqlab has not recognized.
func CreatePrivate(file, text string) error {
	return writeFile(file, os.O_EXCL, 0o600, file, func(w io.Writer) error {
		_, err := io.WriteString(w, text)
		return err
	})
}

func writeFile(file string, how int, mode os.FileMode, what string, write func(io.Writer) error) error {
	err := os.MkdirAll(filepath.Dir(file), 0o777)
	var f *os.File
	if err == nil {
		f, err = os.OpenFile(file, os.O_WRONLY|os.O_CREATE|how, mode)
	}
	if err == nil {
		err = errors.Join(write(f), f.Close())
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", what, err)
	}
	return nil
}
