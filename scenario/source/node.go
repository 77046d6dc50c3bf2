// Package source parses lab and expected files strictly. Every value keeps its position, so that
// errors can point to a line and column.
package source

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"
)

// maxFile limits a lab, expected or fixture file, in bytes. The largest built-in file has about 3
// kB.
const maxFile = 1 << 20

// maxDepth limits nesting. Built-in files need about six levels.
const maxDepth = 64

// File is the content of a lab or expected file.
type File struct {
	Path string `json:"path"` // as shown to the user
	Text string `json:"text"`

	origin *origin // set if Text is a broker's part of a shared file
}

// Kind is the type of a node.
type Kind int

// The kinds of nodes.
const (
	Text Kind = iota
	Number
	Bool
	Null
	List
	Map
	Other // a YAML construct that labs do not support
)

func (k Kind) String() string {
	return [...]string{
		Text:   "a string",
		Number: "a number",
		Bool:   "true or false",
		Null:   "nothing",
		List:   "a list",
		Map:    "a mapping",
		Other:  "an unsupported value",
	}[k]
}

// Place is a position in a file, counted from 1. The zero value means unknown.
type Place struct{ Line, Col int }

// Node is a value with its position. Unlike a Go map, a mapping node keeps the file's order.
type Node struct {
	Place
	Kind    Kind
	Text    string // a scalar's text, without quotes
	Number  int64  // valid if Whole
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

// Get returns the value of a key, or nil if the key is absent.
func (n Node) Get(key string) *Node {
	for i := range n.Entries {
		if n.Entries[i].Key == key {
			return &n.Entries[i].Value
		}
	}
	return nil
}

// Scalar reports whether the node is a string, number or boolean.
func (n Node) Scalar() bool {
	return slices.Contains([]Kind{Text, Number, Bool}, n.Kind)
}

// What describes the node for an "expected X, not Y" message.
func (n Node) What() string {
	switch {
	case n.Scalar() && n.Text == "":
		return "an empty string"
	case n.Kind == Number, n.Kind == Bool:
		return n.Text
	}
	return n.Kind.String()
}

// Parse parses the file. Multiple documents, anchors, aliases, tags and duplicate keys cause a
// *FileError. All positions refer to the file at Path, even if Text is only a part of that file.
func (f File) Parse() (n Node, err error) { return f.parse(false) }

// ParseWithAnchors is Parse, but resolves anchors, aliases and merge keys. An alias may multiply the
// size of the tree, so the caller must not walk the whole tree.
func (f File) ParseWithAnchors() (Node, error) { return f.parse(true) }

func (f File) parse(withAnchors bool) (n Node, err error) {
	if f.origin != nil {
		return f.origin.root, nil
	}
	f.Text = strings.ReplaceAll(f.Text, "\r\n", "\n") // the YAML library counts a comment's CRLF as two lines
	defer func() {                                    // the YAML library has panicked on files that fuzzing found
		if r := recover(); r != nil {
			err = &FileError{File: f.Path, Message: fmt.Sprintf("invalid YAML: %v", r)}
		}
	}()
	if len(f.Text) > maxFile {
		return n, &FileError{File: f.Path, Message: fmt.Sprintf("the file has %d bytes; the limit is %d", len(f.Text), maxFile)}
	}
	if err := f.screen(withAnchors); err != nil {
		return n, err
	}
	tree, err := parser.ParseBytes([]byte(f.Text), 0)
	if err != nil {
		var at yaml.Error
		if errors.As(err, &at) && at.GetToken() != nil {
			return n, cmp.Or(f.OddSpace(), error(f.ErrorAt(placeOf(at.GetToken()), at.GetMessage())))
		}
		return n, &FileError{File: f.Path, Message: err.Error()}
	}
	for _, d := range tree.Docs {
		if a := (anchors{file: f, nodes: map[string]Node{}}); d.Body != nil {
			n = a.node(d.Body)
			return n, a.err
		}
	}
	return n, f.empty()
}

func (f File) empty() error {
	return &FileError{File: f.Path, Place: Place{1, 1}, Message: "the file is empty"}
}

// screen checks the tokens before parsing: aliases can make a small file huge, and deep nesting
// can crash the parser.
func (f File) screen(withAnchors bool) error {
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
			if !withAnchors {
				return refuse("anchors and aliases are not part of the lab language")
			}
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
		case token.SequenceEntryType, token.MappingKeyType: // "- - - a" nests within a line
			block++
		}
		content = true
		if max(flow, block) > maxDepth {
			return refuse("the file nests too deeply")
		}
	}
	if !content {
		return f.empty()
	}
	return nil
}

func placeOf(t *token.Token) Place { return Place{t.Position.Line, t.Position.Column} }

func scalarNode(n ast.Node) Node {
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
	}
	return out
}

// repaired returns the item of a list. It repairs a word with a colon in a list within braces,
// such as {command: [java, -XX:Name=1]}.
// The YAML library takes that word for a mapping, although no space follows the colon.
func repaired(n Node, item ast.Node) Node {
	colon := item.GetToken()
	if len(n.Entries) != 1 || colon.Type != token.MappingValueType {
		return n
	}
	e := n.Entries[0]
	if e.Value.Scalar() && strings.HasPrefix(colon.Next.Origin, cmp.Or(e.Value.Text, ":")) {
		return Node{Place: e.Place, Kind: Text, Text: e.Key + ":" + e.Value.Text}
	}
	return n
}

func keyText(k ast.MapKeyNode) string {
	if s, ok := k.(*ast.StringNode); ok {
		return s.Value
	}
	return k.GetToken().Value
}

var leadingZero = regexp.MustCompile(`^[+-]*0[0-9]`)

// whole converts a YAML number to an integer. Leading zeros are rejected, because YAML 1.1
// surprisingly reads them as octal.
func whole(v any, text string) (int64, bool) {
	if leadingZero.MatchString(text) {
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
