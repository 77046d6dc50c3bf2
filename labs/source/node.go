// Package source reads the files that labs are written in: strictly, and with the place of
// every value, so that a mistake is shown where it stands.
package source

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"
)

// maxFile bounds a lab, expected or fixture file, in bytes; the longest of ours
// has about three thousand.
const maxFile = 1 << 20

// maxDepth bounds how deep a file nests; ours need about six levels.
const maxDepth = 64

// maxMistakes bounds how many mistakes of one file are told.
const maxMistakes = 50

// File is a lab or expected file as it was read.
type File struct {
	Path string `json:"path"` // as shown to the user
	Text string `json:"text"`
}

// Kind is what a node of a file is.
type Kind int

// The kinds of nodes.
const (
	Text Kind = iota
	Number
	Bool
	Null
	List
	Map
	Other // a thing that the language does not have
)

func (k Kind) String() string {
	return [...]string{"a text", "a number", "true or false", "nothing", "a list", "a mapping", "something that labs do not have"}[k]
}

// Place is where something stands in a file, from 1; the zero value is nowhere.
type Place struct{ Line, Col int }

// Node is a value of a file with its place. The order of a mapping is that of
// the file, which a Go map would lose.
type Node struct {
	Place
	Kind    Kind
	Text    string // of a scalar: as it stands there, without quotes
	Number  int64  // of a number that is whole
	Whole   bool
	Items   []Node  // of a list
	Entries []Entry // of a mapping
}

// Entry is a key of a mapping with its value.
type Entry struct {
	Place
	Key   string
	Value Node
}

// Get returns the value of a key; nil when the mapping does not have it.
func (n Node) Get(key string) *Node {
	for i := range n.Entries {
		if n.Entries[i].Key == key {
			return &n.Entries[i].Value
		}
	}
	return nil
}

// Scalar reports whether the node is a text, a number, or true or false.
func (n Node) Scalar() bool { return n.Kind == Text || n.Kind == Number || n.Kind == Bool }

// What names what stands there, for a message that wants something else.
func (n Node) What() string {
	switch {
	case n.Scalar() && n.Text == "":
		return "an empty one"
	case n.Kind == Number, n.Kind == Bool:
		return n.Text
	}
	return n.Kind.String()
}

// Parse reads the file's one document. What the language does not have is a
// *FileError: several documents, anchors, aliases, tags, doubled keys.
func (f File) Parse() (n Node, err error) {
	defer func() { // the YAML library has panicked on files that fuzzing found
		if r := recover(); r != nil {
			err = &FileError{File: f.Path, Message: fmt.Sprintf("this is not YAML that can be read: %v", r)}
		}
	}()
	if len(f.Text) > maxFile {
		return n, &FileError{File: f.Path, Message: fmt.Sprintf("the file has %d bytes, more than the %d that a lab may have", len(f.Text), maxFile)}
	}
	if err := f.screen(); err != nil {
		return n, err
	}
	tree, err := parser.ParseBytes([]byte(f.Text), 0)
	if err != nil {
		var at yaml.Error
		if errors.As(err, &at) && at.GetToken() != nil {
			return n, f.ErrorAt(placeOf(at.GetToken()), at.GetMessage())
		}
		return n, &FileError{File: f.Path, Message: err.Error()}
	}
	for _, d := range tree.Docs {
		if d.Body != nil {
			return newNode(d.Body), nil
		}
	}
	return n, f.empty()
}

func (f File) empty() error {
	return &FileError{File: f.Path, Place: Place{1, 1}, Message: "the file is empty"}
}

// screen looks at the tokens, before anything is built from them: an alias can
// make a small file huge, and deep nesting can end the parser.
func (f File) screen() error {
	if strings.HasPrefix(f.Text, "\ufeff") {
		return &FileError{File: f.Path, Place: Place{1, 1}, Message: "the file begins with a byte order mark: save it without one"}
	}
	flow, block, line, content := 0, 0, 0, false
	for _, t := range lexer.Tokenize(f.Text) {
		if t.Position.Line != line {
			block, line = 0, t.Position.Line
		}
		refuse := func(message string) error { return f.ErrorAt(placeOf(t), message) }
		switch t.Type {
		case token.CommentType:
			continue
		case token.AnchorType, token.AliasType, token.MergeKeyType:
			return refuse("anchors and aliases are not part of the lab language")
		case token.TagType:
			return refuse("tags are not part of the lab language")
		case token.DocumentHeaderType:
			if content {
				return refuse("a second document in the file")
			}
			continue
		case token.MappingStartType, token.SequenceStartType:
			flow++
		case token.MappingEndType, token.SequenceEndType:
			flow--
		case token.SequenceEntryType, token.MappingKeyType: // "- - - a" nests on one line
			block++
		}
		content = true
		if flow > maxDepth || block > maxDepth {
			return refuse("the file nests too deep")
		}
	}
	if !content {
		return f.empty()
	}
	return nil
}

func placeOf(t *token.Token) Place { return Place{t.Position.Line, t.Position.Column} }

func newNode(n ast.Node) Node {
	out := Node{Place: placeOf(n.GetToken()), Kind: Other}
	switch v := n.(type) {
	case *ast.StringNode:
		out.Kind, out.Text = Text, v.Value
	case *ast.LiteralNode:
		out.Kind, out.Text = Text, v.Value.Value
	case *ast.BoolNode:
		out.Kind, out.Text = Bool, fmt.Sprint(v.Value)
	case *ast.NullNode:
		out.Kind = Null
	case *ast.IntegerNode, *ast.FloatNode:
		out.Kind, out.Text = Number, n.GetToken().Value
		out.Number, out.Whole = whole(n.(ast.ScalarNode).GetValue(), out.Text)
	case *ast.SequenceNode:
		out.Kind = List
		for _, item := range v.Values {
			out.Items = append(out.Items, newNode(item))
		}
	case ast.MapNode:
		out.Kind = Map
		for it := v.MapRange(); it.Next(); {
			out.Entries = append(out.Entries, Entry{placeOf(it.Key().GetToken()), keyText(it.Key()), newNode(it.Value())})
		}
		if len(out.Entries) > 0 {
			out.Place = out.Entries[0].Place // where a reader looks
		}
	}
	return out
}

func keyText(k ast.MapKeyNode) string {
	if s, ok := k.(*ast.StringNode); ok {
		return s.Value
	}
	return k.GetToken().Value
}

// whole reads a number that is whole. One that begins with a zero is none: YAML
// 1.1 reads it as octal, and no reader expects that.
func whole(v any, text string) (int64, bool) {
	if digits := strings.TrimLeft(text, "+-"); len(digits) > 1 && digits[0] == '0' && digits[1] >= '0' && digits[1] <= '9' {
		return 0, false
	}
	switch n := v.(type) {
	case int64:
		return n, true
	case uint64:
		return int64(min(n, math.MaxInt64)), n <= math.MaxInt64
	case float64:
		return int64(n), n == math.Trunc(n) && math.Abs(n) < 1<<53
	}
	return 0, false
}

// FileError is a mistake in a file, with the place and an excerpt.
type FileError struct {
	File string
	Place
	Message string
	Excerpt string
}

// Error is file:line:column: message, then the excerpt on lines of its own.
func (e *FileError) Error() string {
	s := e.File
	if e.Line > 0 {
		s += fmt.Sprintf(":%d:%d", e.Line, e.Col)
	}
	s += ": " + e.Message
	if e.Excerpt != "" {
		s += "\n" + e.Excerpt
	}
	return s
}

// ErrorAt is a mistake at a place of the file.
func (f File) ErrorAt(at Place, message string) *FileError {
	return &FileError{File: f.Path, Place: at, Message: message, Excerpt: f.excerpt(at)}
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

// Printable replaces what a terminal would act on.
func Printable(s string, by rune) string {
	return strings.Map(func(r rune) rune {
		if r < ' ' || r >= 0x7f && r < 0xa0 || r >= '\u2028' && r <= '\u202e' || r >= '\u2066' && r <= '\u2069' { // with the controls of text direction
			return by
		}
		return r
	}, s)
}

// Mistakes gathers what is wrong with a file.
type Mistakes struct {
	File File
	list []*FileError
}

// At notes a mistake with its place and the line with a caret under it.
func (m *Mistakes) At(at Place, format string, a ...any) {
	m.list = append(m.list, &FileError{File: m.File.Path, Place: at, Message: fmt.Sprintf(format, a...)})
}

// OneOf refuses a word that is not in the list.
func (m *Mistakes) OneOf(at Place, what, word string, known []string) {
	if !slices.Contains(known, word) {
		m.At(at, "no %s is named %q%s", what, Printable(word, '?'), Nearest(word, known))
	}
}

// Unknown refuses a key that is not in the list, and reports whether it did.
func (m *Mistakes) Unknown(e Entry, known []string) bool {
	if slices.Contains(known, e.Key) {
		return false
	}
	m.At(e.Place, "unknown key %q%s", Printable(e.Key, '?'), Nearest(e.Key, known))
	return true
}

// Err joins the mistakes in the order of the file; nil when there are none.
func (m *Mistakes) Err() error {
	slices.SortStableFunc(m.list, func(a, b *FileError) int { return cmp.Or(a.Line-b.Line, a.Col-b.Col) })
	var errs []error
	for _, e := range m.list[:min(len(m.list), maxMistakes)] {
		e.Excerpt = m.File.excerpt(e.Place)
		errs = append(errs, e)
	}
	return errors.Join(errs...)
}
