package helptext

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strings"
)

// page writes a help page and records the first write error.
type page struct {
	w    io.Writer
	seen map[string]string // maps a list of child keys, or a description, to the first key that had it
	err  error
}

func (p *page) say(format string, args ...any) {
	if _, err := fmt.Fprintf(p.w, format+"\n", args...); p.err == nil {
		p.err = err
	}
}

// pageWidth is the width of a help page, in columns.
const pageWidth = 100

// gap is the minimum number of spaces between a name and its text.
const gap = 2

// entry writes a name and wraps its text to the right of the name's column. A name that is too
// long for the column gets its own line.
func (p *page) entry(indent, column int, name, text string) {
	margin := indent + 2 + column
	line := fmt.Sprintf("%*s%-*s", indent+2, "", column, name)
	tooLong := name != "" && len(name)+gap > column
	if tooLong && text != "" {
		p.say("%s", strings.TrimRight(line, " "))
		line = strings.Repeat(" ", margin)
	}
	for _, word := range strings.Fields(text) {
		if len(line)+len(word) >= pageWidth {
			p.say("%s", strings.TrimRight(line, " "))
			line = strings.Repeat(" ", margin)
		}
		line += word + " "
	}
	p.say("%s", strings.TrimRight(line, " "))
}

// described is the part of a JSON Schema that a page shows.
type described struct {
	Description string         `json:"description"`
	Deprecated  bool           `json:"deprecated"`
	Enum        []any          `json:"enum"`
	Properties  describedNames `json:"properties"`
	Items       *described     `json:"items"`
}

// describedNames are the keys of a mapping in the schema's order, which a Go map
// would lose.
type describedNames []struct {
	name string
	described
}

// UnmarshalJSON reads an object key by key.
func (n *describedNames) UnmarshalJSON(b []byte) error {
	d := json.NewDecoder(bytes.NewReader(b))
	if _, err := d.Token(); err != nil {
		return err
	}
	for d.More() {
		name, err := d.Token()
		if err != nil {
			return err
		}
		var value described
		if err := d.Decode(&value); err != nil {
			return err
		}
		*n = append(*n, struct {
			name string
			described
		}{name.(string), value})
	}
	return nil
}

// schema writes the keys that a JSON Schema describes.
func (p *page) schema(b []byte) error {
	var root described
	if err := json.Unmarshal(b, &root); err != nil {
		return fmt.Errorf("read the schema: %w", err)
	}
	p.seen = map[string]string{}
	p.keys(0, "", root.Properties)
	return p.err
}

// fewWords is the largest number of values listed after a key. Longer lists have their own table.
const fewWords = 8

// shortText is the length up to which a description is repeated instead of referred to.
const shortText = 40

func (p *page) keys(depth int, parent string, names describedNames) {
	for _, n := range names {
		if n.Deprecated {
			continue
		}
		text := n.Description
		explained := n.name + ": " + text
		if p.seen[explained] != "" && len(text) > shortText && n.Properties == nil && n.Items == nil {
			p.entry(2*depth, 16, n.name, "as in "+p.seen[explained])
			continue
		}
		p.seen[explained] = parent
		listValues := len(n.Enum) > 0 && len(n.Enum) <= fewWords && !strings.Contains(text, fmt.Sprint(n.Enum[0]))
		if listValues {
			text += ": " + strings.Trim(strings.ReplaceAll(fmt.Sprint(n.Enum), " ", ", "), "[]")
		}
		below := n.Properties
		if n.Items != nil {
			below = n.Items.Properties
		}
		var all []string
		for _, b := range below {
			all = append(all, b.name)
		}
		same := strings.Join(all, " ")
		first := p.seen[same]
		if first != "" && len(below) > 0 {
			text += " (same keys as " + first + ")"
		}
		p.entry(2*depth, 16, n.name, text)
		if first == "" {
			p.seen[same] = n.name
			p.keys(depth+1, strings.TrimPrefix(parent+"."+n.name, "."), below)
		}
	}
}
