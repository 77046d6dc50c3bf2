package testcmd

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/history"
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

// compareAccepted prints the lines that the file of --accept lacks, no longer needs, or should make narrower.
func (a *Tester) compareAccepted(f *testFlags, runs []report.Run) {
	if f.accept == "" {
		return
	}
	var findings []*evidence.Finding
	for _, r := range runs {
		if r.Report != nil { // a kind of message may have no verdict
			findings = append(findings, r.Report.Finding)
		}
	}
	say := func(format string, lines []string) {
		if lines != nil {
			a.Say(format+":\n%s\n", f.accept, strings.Join(lines, "\n"))
		}
	}
	say("These failures are not in %s", missingLines(findings))
	say("A line of %s without places also accepts new harm; replace such lines with these", narrowerLines(f.Accept, findings))
	say("These failures did not occur; remove them from %s once they are fixed", unusedLines(f.Accept, findings))
}

func lineOf(f *evidence.Finding) string { return history.Known(f.Fault, f.Outcome, f.Harmed...) }

func missingLines(findings []*evidence.Finding) (lines []string) {
	for _, f := range findings {
		if f.Fails() && slices.Contains(history.Tolerable(), f.Outcome) {
			lines = append(lines, lineOf(f))
		}
	}
	return lines
}

// narrowerLines returns lines with places for the accepted failures, if the file has a line that lacks its places.
func narrowerLines(accepted []string, findings []*evidence.Finding) (lines []string) {
	isBroad := func(line string) bool {
		needsNoPlace := slices.ContainsFunc(findings, func(f *evidence.Finding) bool { return lineOf(f) == line })
		return history.FailureOf(line) == line && !needsNoPlace
	}
	if !slices.ContainsFunc(accepted, isBroad) {
		return nil
	}
	for _, f := range findings {
		if f.Tolerated == "--accept" && !slices.Contains(accepted, lineOf(f)) {
			lines = append(lines, lineOf(f))
		}
	}
	return lines
}

func unusedLines(accepted []string, findings []*evidence.Finding) (lines []string) {
	for _, line := range accepted {
		outcome, _, _ := strings.Cut(line, ":")
		isHarmless := func(f *evidence.Finding) bool {
			return f.Outcome == evidence.Once && history.Known(f.Fault, evidence.Outcome(outcome)) == history.FailureOf(line)
		}
		if slices.ContainsFunc(findings, isHarmless) {
			lines = append(lines, line)
		}
	}
	return lines
}
