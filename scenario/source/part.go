package source

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// origin ties a broker's part of a shared file to the file that people edit.
type origin struct {
	broker string
	text   string // of the whole file
	root   Node   // the part's entries, with their positions in the whole file
}

// Part returns a broker's part of the shared file f. root is the parsed f. The entries come from
// the first two levels of root, and may be renamed. The part's text keeps the layout and comments
// of f where possible.
func (f File) Part(broker string, root Node, entries []Entry) (File, error) {
	part := Node{Place: root.Place, Kind: Map, Entries: entries}
	blocks := map[Place]textBlock{}
	lines := slices.Collect(strings.Lines(strings.ReplaceAll(f.Text, "\r\n", "\n")))
	findBlocks(blocks, lines, root.Entries)
	// findBlocks goes by lines, not by YAML's grammar. If the copied lines have another meaning,
	// the second attempt writes every entry anew.
	for _, from := range []map[Place]textBlock{blocks, nil} {
		var text strings.Builder
		for _, e := range entries {
			text.WriteString(from[e.Place].text(e))
		}
		out := File{Path: f.Path, Text: text.String()}
		if back, err := out.Parse(); err == nil && back.equal(part) {
			out.origin = &origin{broker, f.Text, part}
			return out, nil
		}
	}
	return File{}, f.ErrorAt(root.Place, "cannot separate the sections: begin each entry on a line of its own")
}

// Title returns the path, and the broker if f is a part of a shared file.
func (f File) Title() string {
	if f.origin == nil {
		return f.Path
	}
	return f.Path + ", for " + f.origin.broker
}

// Lines returns the line of each entry in the shared file, or nil if f is a whole file.
func (f File) Lines() map[string]int {
	if f.origin == nil {
		return nil
	}
	lines := map[string]int{}
	for _, e := range f.origin.root.Entries {
		lines[e.Key] = e.Line
	}
	return lines
}

// textBlock holds the lines of an entry. The zero value stands for an entry without lines of its own.
type textBlock struct {
	key             string // as written
	comments, lines []string
}

// findBlocks divides the lines among the entries, and among the entries of their values.
func findBlocks(blocks map[Place]textBlock, lines []string, entries []Entry) {
	for _, e := range slices.Backward(entries) {
		indent, first := strings.Repeat(" ", max(0, e.Col-1)), e.Line-1
		beginsLine := first >= 0 && first < len(lines) && strings.HasPrefix(lines[first], indent+e.Key+":")
		if !beginsLine {
			continue
		}
		top := first
		for top > 0 && isComment(lines[top-1], indent) {
			top--
		}
		findBlocks(blocks, lines, e.Value.Entries)
		blocks[e.Place] = textBlock{e.Key, dedent(lines[top:first], indent), dedent(lines[first:], indent)}
		lines = lines[:top]
	}
}

func isComment(line, indent string) bool {
	return strings.HasPrefix(strings.TrimPrefix(line, indent), "#")
}

func dedent(lines []string, indent string) []string {
	out := make([]string, len(lines))
	for i, line := range lines {
		out[i] = strings.TrimPrefix(line, indent)
	}
	return out
}

// text returns the block under the entry's key. An aligned value keeps its column.
func (b textBlock) text(e Entry) string {
	if b.lines == nil {
		return e.flow() + "\n"
	}
	whole := strings.TrimRight(strings.Join(b.lines, ""), "\n")
	if e.Key != b.key {
		value := strings.TrimLeft(strings.TrimPrefix(whole, b.key+":"), " ")
		whole = fmt.Sprintf("%-*s %s", len(whole)-len(value)-1, e.Key+":", value)
	}
	return strings.Join(b.comments, "") + whole + "\n"
}

func (e Entry) flow() string { return scalar(e.Key) + ": " + e.Value.flow() }

// flow formats the node in YAML flow style.
func (n Node) flow() string {
	var parts []string
	for _, item := range n.Items {
		parts = append(parts, item.flow())
	}
	for _, e := range n.Entries {
		parts = append(parts, e.flow())
	}
	switch n.Kind {
	case Map:
		return "{" + strings.Join(parts, ", ") + "}"
	case List:
		return "[" + strings.Join(parts, ", ") + "]"
	case Text:
		return scalar(n.Text)
	default:
		return cmp.Or(n.Text, "null")
	}
}

// equal compares two nodes, without their positions.
func (n Node) equal(o Node) bool {
	sameEntry := func(a, b Entry) bool { return a.Key == b.Key && a.Value.equal(b.Value) }
	sameScalar := n.Kind == o.Kind && n.Text == o.Text
	sameChildren := slices.EqualFunc(n.Items, o.Items, Node.equal) && slices.EqualFunc(n.Entries, o.Entries, sameEntry)
	return sameScalar && sameChildren
}
