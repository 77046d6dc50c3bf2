// Package output finds the lines that explain a failure in what a program has printed, and hides their secrets.
package output

import (
	"cmp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/observe/moment"
)

var (
	complaint = lazy.Regexp(`(?i)error|exception|panic|fatal|fail|refused|denied|cannot|unable`)
	thrown    = lazy.Regexp(`\b_?[A-Z]\w*(Error|Exception)\b|^(panic|Error):`) // a class, unlike the field lastError
	logLevel  = lazy.Regexp(`\b(TRACE|DEBUG|INFO|WARN|WARNING|ERROR|FATAL)\b|(?i:\blevel"?[=:] ?"?\w+)`)
	// stackFrame matches the lines that Java, .NET, Node.js and libpq print below an exception, and a remark in brackets.
	stackFrame = lazy.Regexp(`^(\s|[}\]]|Node\.js v|(LINE \d+|DETAIL|HINT|CONTEXT): )|^(\([^()]*\)|\[\w+: .*\])\s*$`)
	// accessLog matches the line in which a web server logs a request and its status.
	accessLog = lazy.Regexp(`HTTP/[\d.]+\S* \d{3}\b`)
)

// complaints returns the lines that report an error, at any log level.
func complaints(text string) (lines []string) {
	for line := range strings.Lines(text) {
		if stackFrame().MatchString(line) || accessLog().MatchString(line) {
			continue
		}
		if complaint().MatchString(line) {
			lines = append(lines, line)
		}
	}
	return lines
}

// errorLines is complaints, but the lines below the level of an error count only if there are no others.
func errorLines(text string) []string {
	lines := complaints(text)
	if grave := slices.DeleteFunc(slices.Clone(lines), isMinor); len(grave) > 0 {
		return grave
	}
	return lines
}

// isMinor reports whether a line has a log level below that of an error.
func isMinor(line string) bool {
	level := logLevel().FindString(line)
	return level != "" && !complaint().MatchString(level)
}

// Errors returns the first exception in some output, and its first error of any kind. The usual output does not
// count, and neither does a warning that names no exception.
func Errors(text, usual string) (exception, first string) {
	known := map[string]bool{}
	for line := range strings.Lines(usual) {
		known[signature(line)] = true
	}
	var unusual strings.Builder
	for line := range strings.Lines(text) {
		if !known[signature(line)] {
			unusual.WriteString(line)
		}
	}
	for _, line := range errorLines(unusual.String()) {
		if thrown().MatchString(line) {
			exception = cmp.Or(exception, line)
		}
		if !isMinor(line) {
			first = cmp.Or(first, line)
		}
	}
	return exception, first
}

func signature(line string) string { return moment.General(strings.TrimSpace(line)) }

func lastTelling(text string) (last string) {
	for line := range strings.Lines(text) {
		if !stackFrame().MatchString(line) {
			last = strings.TrimSpace(line)
		}
	}
	return last
}
