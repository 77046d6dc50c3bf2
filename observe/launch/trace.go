package launch

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
)

var (
	exception = lazy.Regexp(`^(\S.*)?(\w(Error|Exception)\b|\bError:|^panic:)`)
	informs   = lazy.Regexp(`\b(TRACE|DEBUG|INFO)\b`)
	// plainComplaint matches only whole words, because an INFO line often lists the names of classes or settings.
	plainComplaint = lazy.Regexp(`(?i)^(\S.*)?\b(error|exception|fatal|panic|fail(s|ed|ure)?)\b`)
	// frame matches the lines that belong to the exception above or, in Python, below them.
	frame = lazy.Regexp(`^(\s|[}\]]|- |(Require stack|LINE \d+|DETAIL|HINT|CONTEXT):)`)
)

// Trace returns the latest exception with its stack and its causes, or else the latest line that reports an error.
func (t *Tail) Trace() string {
	lines := strings.Split(strings.TrimSpace(string(*t)), "\n")
	at := lastMatch(lines, exception().MatchString)
	if at < 0 {
		at = lastMatch(lines, func(line string) bool { return complaint().MatchString(line) && !informs().MatchString(line) })
	}
	if at < 0 {
		at = lastMatch(lines, plainComplaint().MatchString)
	}
	if at < 0 {
		return ""
	}
	end := at + 1
	for panicked := strings.HasPrefix(lines[at], "panic:"); end < len(lines) && (panicked || frame().MatchString(lines[end])); {
		end++
	}
	return strings.Join(shorten(lines[beginning(lines, at):end]), "\n")
}

func lastMatch(lines []string, matches func(string) bool) int {
	for i, line := range slices.Backward(lines) {
		if matches(line) {
			return i
		}
	}
	return -1
}

// beginning returns the first line of the trace that has an exception in a line.
func beginning(lines []string, at int) int {
	head := lastMatch(lines[:at], func(line string) bool { return !frame().MatchString(line) })
	switch {
	case head < 0:
	case strings.HasPrefix(lines[at], "Caused by"):
		return beginning(lines, head)
	case strings.HasPrefix(lines[head], "Traceback"):
		return head
	}
	return at
}

// shorten leaves out the middle of each long stack, and the end of a very long trace.
func shorten(lines []string) (kept []string) {
	const ends, mostLines, longest = 6, 80, 4000
	for len(lines) > 0 && len(kept) < mostLines {
		n := 1
		for n < len(lines) && frame().MatchString(lines[n]) {
			n++
		}
		block := lines[:n]
		if n > 3*ends {
			block = slices.Concat(block[:ends], []string{fmt.Sprintf("    (%d more lines)", n-2*ends)}, block[n-ends:])
		}
		for _, line := range block {
			kept = append(kept, fmt.Sprintf("%.*s", longest, line))
		}
		lines = lines[n:]
	}
	return kept
}
