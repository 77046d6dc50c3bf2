package report

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
)

// withGuards adds the condition under which a step runs that the message has missed. It is often the line to change.
func (s *Story) withGuards(frames []moment.Frame) []moment.Frame {
	for _, step := range s.Steps {
		if step.State != "not reached" && step.State != "missing" {
			continue
		}
		for _, caller := range step.Frames {
			if guard, found := guardOf(caller); found {
				frames = withLine(withLine(frames, guard, step.Frames[0]), caller, step.Frames[0])
				break
			}
		}
	}
	return frames
}

// withLine inserts a line that leads to a step before the lines that follow it on the way there.
func withLine(frames []moment.Frame, line, step moment.Frame) []moment.Frame {
	if slices.ContainsFunc(frames, func(f moment.Frame) bool { return f.String() == line.String() }) {
		return frames
	}
	follows := func(f moment.Frame) bool {
		return f.String() == step.String() || f.File == line.File && f.Line > line.Line
	}
	if i := slices.IndexFunc(frames, follows); i >= 0 {
		return slices.Insert(frames, i, line)
	}
	return append(frames, line)
}

// guardOf returns the if statement that directly encloses a line, if it is among the quoted lines.
func guardOf(f moment.Frame) (guard moment.Frame, found bool) {
	indent := func(line string) int { return len(line) - len(strings.TrimLeft(line, " \t")) }
	for guard = f; guard.Line > f.First; {
		guard.Line--
		if code := strings.TrimSpace(guard.Text()); code != "" && indent(guard.Text()) < indent(f.Text()) {
			return guard, strings.HasPrefix(code, "if ") || strings.HasPrefix(code, "if(")
		}
	}
	return guard, false
}
