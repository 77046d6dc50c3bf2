// Package timeline puts the events of a run into words, for the terminal and for pages, and draws
// the plan of a lab.
package timeline

import (
	"fmt"
	"io"
	"os"

	"github.com/mattn/go-runewidth"
	"golang.org/x/term"

	"github.com/mqlab/mqlab/scenario/source"
)

// Screen describes the output device.
type Screen struct {
	Width  int // in columns; must be positive
	Colour bool
}

// widest is the maximum width of a timeline, in columns.
const widest = 99

// ScreenOf returns the screen of w. A writer other than a terminal gets the maximum width and
// no colours. NO_COLOR (no-color.org) and TERM=dumb also disable colours.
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

// ColumnsOf returns the whole width of a terminal. It is 0 for any other writer, and if the terminal does not tell.
func ColumnsOf(w io.Writer) (columns int) {
	if f, ok := w.(*os.File); ok {
		columns, _, _ = term.GetSize(int(f.Fd()))
	}
	return max(0, columns)
}

// Tone says whether an event is good or bad news. The value is an ANSI colour code.
type Tone int

// The tones.
const (
	Plain Tone = 0
	dim   Tone = 90
	Bad   Tone = 31
	Good  Tone = 32
	Odd   Tone = 33
)

// toneOf returns a step's colour: blue, magenta, cyan or a bright variant.
func toneOf(step int) Tone {
	tones := []Tone{34, 35, 36, 94, 95, 96}
	return tones[step%len(tones)]
}

func (s Screen) paint(t Tone, text string) string {
	uncoloured := !s.Colour || t == Plain || text == ""
	if uncoloured {
		return text
	}
	return fmt.Sprintf("\x1b[%dm%s\x1b[0m", t, text)
}

// fit replaces control characters and truncates text to the given width.
func fit(text string, columns int) string {
	return runewidth.Truncate(source.Printable(text, '?'), max(1, columns), "…")
}

// column pads or truncates text to width.
func column(text string, width int) string { return runewidth.FillRight(fit(text, width), width) }

// fitEnd is fit, but cuts the beginning. The IDs of messages mostly differ at their ends.
func fitEnd(text string, columns int) string {
	text = source.Printable(text, '?')
	if excess := runewidth.StringWidth(text) - max(1, columns); excess > 0 {
		return runewidth.TruncateLeft(text, excess+runewidth.StringWidth("…"), "…")
	}
	return text
}
