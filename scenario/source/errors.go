package source

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"
)

// maxMistakes limits the errors reported per file.
const maxMistakes = 50

// FileError is an error in a file, with its position and an excerpt.
type FileError struct {
	File string
	Place
	Message string
	Excerpt string
	Brokers []string // in a shared file: the brokers on which the error occurs
}

// Error returns "file:line:column: message", followed by the excerpt.
func (e *FileError) Error() string {
	s := e.File
	if e.Line > 0 {
		s += fmt.Sprintf(":%d:%d", e.Line, e.Col)
	}
	s += ": " + e.Message
	if len(e.Brokers) > 0 {
		s += " (on " + strings.Join(e.Brokers, ", ") + ")"
	}
	if e.Excerpt != "" {
		s += "\n" + e.Excerpt
	}
	return s
}

// ErrorAt returns an error at a position in the file.
func (f File) ErrorAt(at Place, message string) *FileError {
	e := &FileError{File: f.Path, Place: at, Message: message}
	if f.origin != nil {
		f.Text, e.Brokers = f.origin.text, []string{f.origin.broker}
	}
	e.Excerpt = f.excerpt(at)
	return e
}

// PlaceAt returns the position of a byte of the text.
func (f File) PlaceAt(offset int) Place {
	before := f.Text[:min(max(0, offset), len(f.Text))]
	return Place{1 + strings.Count(before, "\n"), 1 + utf8.RuneCountInString(before[strings.LastIndexByte(before, '\n')+1:])}
}

// Garbled returns an error for the first byte that is not UTF-8, or nil.
func (f File) Garbled() error {
	if f.origin != nil {
		f = File{Path: f.Path, Text: f.origin.text}
	}
	for i, r := range f.Text {
		if r == utf8.RuneError && !strings.HasPrefix(f.Text[i:], string(utf8.RuneError)) {
			return &FileError{File: f.Path, Place: f.PlaceAt(i), Message: "this text is not UTF-8, and will be garbled: save the file as UTF-8"}
		}
	}
	return nil
}

// excerpt shows the line, cut to a readable length, with a caret under the column.
func (f File) excerpt(at Place) string {
	lines := strings.Split(f.Text, "\n")
	if at.Line < 1 || at.Line > len(lines) {
		return ""
	}
	text := []rune(strings.TrimRight(lines[at.Line-1], "\r"))
	from := max(0, min(at.Col-60, len(text)))
	to := min(len(text), from+120)
	return fmt.Sprintf("%5d | %s\n      | %s^", at.Line, Printable(string(text[from:to]), ' '), strings.Repeat(" ", max(0, at.Col-1-from)))
}

// Mistakes collects the errors in a file.
type Mistakes struct {
	File File
	list []*FileError
}

// At records an error at a position.
func (m *Mistakes) At(at Place, format string, a ...any) {
	m.list = append(m.list, &FileError{File: m.File.Path, Place: at, Message: fmt.Sprintf(format, a...)})
}

// OneOf rejects a word that is not in known.
func (m *Mistakes) OneOf(at Place, what, word string, known []string) {
	if !slices.Contains(known, word) {
		m.At(at, "no %s is named %q%s", what, Printable(word, '?'), Nearest(word, known))
	}
}

// Unknown reports whether the key is unknown, and records an error if so.
func (m *Mistakes) Unknown(e Entry, known []string) bool {
	if slices.Contains(known, e.Key) {
		return false
	}
	m.At(e.Place, "unknown key %q%s", Printable(e.Key, '?'), Nearest(e.Key, known))
	return true
}

// Err joins the errors in file order, or returns nil.
func (m *Mistakes) Err() error {
	slices.SortStableFunc(m.list, func(a, b *FileError) int { return cmp.Or(a.Line-b.Line, a.Col-b.Col) })
	var errs []error
	for _, e := range m.list[:min(len(m.list), maxMistakes)] {
		errs = append(errs, m.File.ErrorAt(e.Place, e.Message))
	}
	return errors.Join(errs...)
}

// Join is like errors.Join, but reports a mistake once even if several labs share the file.
func Join(errs ...error) error {
	var distinct []error
	seen := map[string]*FileError{}
	for _, err := range leaves(errs) {
		e, ok := err.(*FileError) //nolint:errorlint // a wrapped error keeps its wrapper
		if !ok {
			distinct = append(distinct, err)
			continue
		}
		key := e.cause()
		if seen[key] == nil {
			seen[key] = new(*e)
			distinct = append(distinct, seen[key])
		}
		all := slices.Concat(seen[key].Brokers, e.Brokers)
		slices.Sort(all)
		seen[key].Brokers = slices.Compact(all)
	}
	return errors.Join(distinct...)
}

// cause identifies a mistake across brokers. The broker's name and the hint after a semicolon do
// not count.
func (e *FileError) cause() string {
	message, _, _ := strings.Cut(e.Message, ";")
	for _, broker := range e.Brokers {
		message = strings.ReplaceAll(message, broker, "")
	}
	return fmt.Sprint(e.File, e.Place, message)
}

// leaves undoes errors.Join.
func leaves(errs []error) (all []error) {
	for _, err := range errs {
		if joined, ok := err.(interface{ Unwrap() []error }); ok {
			all = append(all, leaves(joined.Unwrap())...)
		} else {
			all = append(all, err)
		}
	}
	return all
}
