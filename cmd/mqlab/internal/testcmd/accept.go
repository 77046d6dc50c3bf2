package testcmd

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/report"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/source"
)

// readFile reads a small text file that a flag names.
func readFile(path string) (source.File, error) {
	b, err := source.Read(os.DirFS(filepath.Dir(path)), filepath.Base(path))
	return source.File{Path: path, Text: string(b)}, err
}

// readAccepted reads the file of --accept.
func (f *testFlags) readAccepted() error {
	if f.accept == "" {
		return nil
	}
	file, err := readFile(f.accept)
	if err != nil {
		return exit.Usagef("--accept %s: %w; begin with an empty file", f.accept, err)
	}
	f.Accept, err = history.ReadKnown(file)
	return err
}

// compareAccepted prints the lines that the file of --accept lacks or no longer needs.
func (a *Tester) compareAccepted(f *testFlags, runs []report.Run) {
	var fresh, fixed []string
	for _, r := range runs {
		for _, outcome := range history.Tolerable() {
			found := r.Report.Finding
			line := history.Known(found.Fault, outcome)
			if r.Outcome == assert.Violated && found.Outcome == outcome {
				fresh = append(fresh, line)
			}
			if found.Outcome == evidence.Once && slices.Contains(f.Accept, line) {
				fixed = append(fixed, line)
			}
		}
	}
	if fresh != nil && f.accept != "" {
		a.Say("These failures are not in %s:\n%s\n", f.accept, strings.Join(fresh, "\n"))
	}
	if fixed != nil {
		a.Say("These failures did not occur; remove them from %s once they are fixed:\n%s\n", f.accept, strings.Join(fixed, "\n"))
	}
}
