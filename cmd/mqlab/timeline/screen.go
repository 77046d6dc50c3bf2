// Package timeline tells what happens in a run, one line for each thing that one
// would point at on a blackboard, and draws the plan of a lab before it runs.
package timeline

import (
	"fmt"
	"io"
	"os"

	"github.com/mattn/go-runewidth"
	"golang.org/x/term"

	"github.com/mqlab/mqlab/labs/source"
)

// Screen is where a story is told.
type Screen struct {
	Width  int // in columns; 0: as wide as it likes
	Colour bool
}

// widest is the screen that a story needs.
const widest = 99

// ScreenOf is the screen behind a writer. One that is no terminal has neither a
// width nor colours; NO_COLOR (no-color.org) and a dumb terminal take the colours
// away.
func ScreenOf(w io.Writer) (s Screen, terminal bool) {
	f, ok := w.(*os.File)
	if !ok || !term.IsTerminal(int(f.Fd())) {
		return Screen{Width: widest}, false
	}
	if s.Width, _, _ = term.GetSize(int(f.Fd())); s.Width <= 0 || s.Width > widest {
		s.Width = widest
	}
	s.Colour = os.Getenv("NO_COLOR") == "" && os.Getenv("TERM") != "dumb"
	return s, true
}

// tone is a colour, as ANSI numbers it.
type tone int

const (
	plain tone = 0
	dim   tone = 90
	bad   tone = 31
	good  tone = 32
	odd   tone = 33
)

// toneOf is a step's own colour: blue, magenta, cyan and their bright ones.
func toneOf(step int) tone {
	tones := []tone{34, 35, 36, 94, 95, 96}
	return tones[step%len(tones)]
}

func (s Screen) paint(t tone, text string) string {
	if !s.Colour || t == plain || text == "" {
		return text
	}
	return fmt.Sprintf("\x1b[%dm%s\x1b[0m", t, text)
}

// fit is the text as one printable line of at most so many columns.
func fit(text string, columns int) string {
	return runewidth.Truncate(source.Printable(text, '?'), max(1, columns), "…")
}

// column fills the text up to a column.
func column(text string, width int) string { return runewidth.FillRight(fit(text, width), width) }
