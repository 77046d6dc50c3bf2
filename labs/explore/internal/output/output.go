// Package output finds the lines that explain a failure in what a program has printed, and hides their secrets.
package output

import (
	"cmp"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/lazy"
)

var (
	complaint = lazy.Regexp(`(?i)error|exception|panic|fatal|fail|refused|denied|cannot|unable`)
	thrown    = lazy.Regexp(`\w(Error|Exception)\b|^(panic|Error):`)
	// stackFrame matches the lines that Java, .NET, Node.js and libpq print below an exception.
	stackFrame = lazy.Regexp(`^(\s|[}\]]|Node\.js v|(LINE \d+|DETAIL|HINT|CONTEXT): )`)
	// accessLog matches the line in which a web server logs a request and its status.
	accessLog = lazy.Regexp(`HTTP/[\d.]+\S* \d{3}\b`)
)

// errorLines returns the lines that report an error.
func errorLines(text string) (lines []string) {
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

// Exception returns the first exception in some output, or else its first error. The usual output does not count.
func Exception(text, usual string) (found string) {
	known := map[string]bool{}
	for _, line := range errorLines(usual) {
		known[moment.General(line)] = true
	}
	for _, line := range errorLines(text) {
		if known[moment.General(line)] {
			continue
		}
		if thrown().MatchString(line) {
			return line
		}
		found = cmp.Or(found, line)
	}
	return found
}

func lastTelling(text string) (last string) {
	for line := range strings.Lines(text) {
		if !stackFrame().MatchString(line) {
			last = strings.TrimSpace(line)
		}
	}
	return last
}
