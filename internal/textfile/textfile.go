// Package textfile reads a user's file as editors and shells save it, and finds the places of mistakes in JSON.
package textfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/mqlab/mqlab/internal/lazy"
)

// The limits for files that have no narrower one.
const (
	// Small suits settings, certificates and source code.
	Small = 16 << 20
	// Large suits reports, logs and data.
	Large = 256 << 20
)

// File is the content of a file, in UTF-8 and without a byte order mark. Invalid bytes stay.
type File struct {
	Path string
	Data []byte
}

// Read reads a file or a pipe of at most limit bytes.
func Read(path string, limit int) (File, error) {
	data, err := ReadBytes(path, limit)
	return Of(path, data), err
}

// ReadBytes is Read for a file whose bytes must stay as they are.
func ReadBytes(path string, limit int) ([]byte, error) {
	in, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer in.Close() //nolint:errcheck // read-only
	tooLarge := fmt.Errorf("%s has more than %d bytes, which is the limit", path, limit)
	if info, err := in.Stat(); err == nil && info.Size() > int64(limit) {
		return nil, tooLarge
	}
	data, err := io.ReadAll(io.LimitReader(in, int64(limit)+1)) // a pipe has no size
	if len(data) > limit {
		return nil, tooLarge
	}
	return data, err
}

// Of returns the file with a content.
func Of(path string, data []byte) File {
	data, _, _ = transform.Bytes(unicode.BOMOverride(transform.Nop), data) // damaged UTF-16 gets replacement characters
	return File{path, data}
}

var stringOrComment = lazy.Regexp(`"(?:\\.|[^"\\\n])*"|//[^\r\n]*|/\*(?s:.*?)\*/`)

// WithoutComments returns a file of JSON with blanks for its comments, so that everything else keeps its line and column.
func (f File) WithoutComments() File {
	blank := func(r rune) rune {
		if r == '\n' {
			return r
		}
		return ' '
	}
	f.Data = stringOrComment().ReplaceAllFunc(f.Data, func(found []byte) []byte {
		if found[0] == '"' {
			return found
		}
		return bytes.Map(blank, found)
	})
	return f
}

// Value is a JSON value in a file.
type Value struct {
	Raw    json.RawMessage
	Key    string // in the enclosing object
	file   File
	offset int
}

// Errorf returns an error that begins with PATH:LINE:COLUMN.
func (v Value) Errorf(format string, args ...any) error {
	before := v.file.Data[:min(max(0, v.offset), len(v.file.Data))]
	line, column := 1+bytes.Count(before, []byte("\n")), 1+utf8.RuneCount(before[bytes.LastIndexByte(before, '\n')+1:])
	return fmt.Errorf("%s:%d:%d: %w", v.file.Path, line, column, fmt.Errorf(format, args...))
}

// Values returns the values at the top of the file. JSON Lines has several.
func (f File) Values() (all []Value, _ error) {
	for in := json.NewDecoder(bytes.NewReader(f.Data)); ; {
		from := int(in.InputOffset())
		v, err := Value{file: f}.next(in)
		if errors.Is(err, io.EOF) {
			return all, nil
		}
		if err != nil {
			return nil, f.syntaxError(from)
		}
		all = append(all, v)
	}
}

func (f File) syntaxError(from int) error {
	err := json.Unmarshal(f.Data[from:], new(json.RawMessage))
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		from += int(syntax.Offset) - 1
	}
	return Value{file: f, offset: from}.Errorf("invalid JSON: %w", err)
}

func (v Value) next(in *json.Decoder) (Value, error) {
	child := Value{file: v.file}
	err := in.Decode(&child.Raw)
	child.offset = v.offset + int(in.InputOffset()) - len(child.Raw)
	return child, err
}

// Is reports whether the value begins with a character: { [ " or n.
func (v Value) Is(first byte) bool { return len(v.Raw) > 0 && v.Raw[0] == first }

// Children returns the items of an array or the members of an object.
func (v Value) Children() (all []Value) {
	in := json.NewDecoder(bytes.NewReader(v.Raw))
	for _, _ = in.Token(); in.More(); { // the text is valid
		var key json.Token = ""
		if v.Is('{') {
			key, _ = in.Token()
		}
		child, _ := v.next(in)
		child.Key, _ = key.(string)
		all = append(all, child)
	}
	return all
}

// Get returns a member of an object. A missing member has no Raw, and the place of the object.
func (v Value) Get(key string) Value {
	for _, child := range v.Children() {
		if child.Key == key {
			return child
		}
	}
	return Value{Key: key, file: v.file, offset: v.offset}
}

// Into stores the value, unless it is missing. expected describes the type for an error.
func (v Value) Into(target any, expected string) error {
	in := json.NewDecoder(bytes.NewReader(v.Raw))
	in.UseNumber()
	if v.Raw != nil && in.Decode(target) != nil {
		return v.Errorf("%.80q must be %s", v.Key, expected)
	}
	return nil
}
