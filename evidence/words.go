package evidence

import (
	"bytes"
	"path/filepath"
	"strings"

	"github.com/mqlab/mqlab/internal/textfile"
)

// tailLines is the maximum number of lines that LastWords returns.
const tailLines = 5

// LastWords returns the last lines of a step's standard error.
func (r *Run) LastWords(step string) []LogLine {
	name := step + ErrSuffix
	b, err := textfile.ReadBytes(filepath.Join(r.Dir, name), textfile.Large)
	if err != nil {
		return nil // the step wrote nothing
	}
	lines := withoutDump(bytes.Split(bytes.TrimRight(b, "\r\n"), []byte("\n")))
	from := max(0, len(lines)-tailLines)
	var out []LogLine
	for i, l := range lines[from:] {
		if text := strings.TrimRight(string(l[:min(len(l), 400)]), "\r"); text != "" {
			out = append(out, LogLine{Step: step, File: name, Number: from + i + 1, Text: text})
		}
	}
	return out
}

// withoutDump cuts Go's SIGQUIT dump after its first line. The tail would otherwise show only CPU
// registers.
func withoutDump(lines [][]byte) [][]byte {
	for i, l := range lines {
		if bytes.HasPrefix(l, []byte("SIGQUIT: quit")) {
			return lines[:i+1]
		}
	}
	return lines
}
