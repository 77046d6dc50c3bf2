package report

import (
	"strings"

	"github.com/mattn/go-runewidth"

	"github.com/mqlab/mqlab/scenario/source"
)

// Width is the number of columns that a text may take.
type Width int

// Unlimited suits a file or a pipe, in which a sentence stays on one line.
const Unlimited Width = 0

func columns(text string) int { return runewidth.StringWidth(source.Printable(text, ' ')) }

func padded(text string, width int) string {
	return text + strings.Repeat(" ", max(0, width-columns(text)))
}

// less returns the width that some columns leave. On a very narrow screen, the terminal breaks the lines instead.
func (w Width) less(taken int) Width {
	const least = 20
	if w == Unlimited {
		return w
	}
	return max(least, w-Width(taken))
}

func (w Width) cut(text string) string {
	if w == Unlimited {
		return text
	}
	return runewidth.Truncate(source.Printable(text, ' '), int(w), "…")
}

func (w Width) cutStart(text string) string {
	if excess := columns(text) - int(w); excess > 0 && w > 0 {
		return runewidth.TruncateLeft(source.Printable(text, ' '), excess+columns("…"), "…")
	}
	return text
}

// fill breaks a text between its words. A word that is too long for a line stays whole, because it may be a path.
func (w Width) fill(text string) (lines []string) {
	line := ""
	for i, word := range strings.Split(source.Printable(text, ' '), " ") {
		switch {
		case i == 0:
			line = word
		case w == Unlimited, columns(line+" "+word) <= int(w):
			line += " " + word
		default:
			lines, line = append(lines, strings.TrimRight(line, " ")), word
		}
	}
	return append(lines, line)
}

// wrap returns a labelled text whose further lines are indented.
func (w Width) wrap(label, text string) []string {
	lines := w.less(columns(label)).fill(text)
	for i := range lines {
		lines[i], label = label+lines[i], padded("", columns(label))
	}
	return lines
}

// hang is fill with an indent for the further lines.
func (w Width) hang(text, indent string) []string {
	first := w.fill(text)[0]
	rest := strings.TrimLeft(strings.TrimPrefix(source.Printable(text, ' '), first), " ")
	if rest == "" {
		return []string{first}
	}
	return append([]string{first}, w.wrap(indent, rest)...)
}

// sentence is hang for a line of its own. A command stays on one line, so that it can be copied.
func (w Width) sentence(text string) []string {
	if strings.Contains(text, ": mqlab ") {
		return []string{text}
	}
	return w.hang(text, "    ")
}
