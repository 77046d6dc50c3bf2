package store

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
)

// longestContent is the size in bytes above which a text in a message's file is replaced by its digest.
const longestContent = 4096

// fileRow returns the row for a file that belongs to one message.
func fileRow(path, content string) Row {
	row := newRow(path, "path", path, "content", strings.TrimRight(content, "\r\n"))
	for column, value := range row.Values {
		if len(value) > longestContent {
			row.Values[column] = fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(value)))
		}
	}
	return row
}

// decodeDocument returns a file as a JSON value, or else as text. A single finished line is a document only by the
// file's name, because a file of JSON lines begins that way.
func decodeDocument(path, content string) any {
	switch ext := filepath.Ext(path); {
	case ext == ".jsonl", ext == ".ndjson", ext != ".json" && strings.IndexByte(content, '\n') == len(content)-1:
		return content
	}
	return decode(content, "{[")
}

// documentRows returns a row for each element and entry of the collections in a JSON value, and one for the rest.
// An entry is a field with an ID in its name. The columns of a nested collection begin with its place.
func documentRows(path string, document any) (rows []Row) {
	rest := newRow(path)
	var walk func(prefix string, value any)
	walk = func(prefix string, value any) {
		switch v := value.(type) {
		case []any:
			for _, element := range v {
				rows = append(rows, newRow("", prefix+"value", element))
			}
		case map[string]any:
			for _, name := range slices.Sorted(maps.Keys(v)) {
				if hasID().MatchString(name) || strings.Count(prefix, ".") >= deepest {
					rows = append(rows, newRow(path+" "+prefix+name, prefix+"field", name, prefix+"value", v[name]))
				} else {
					walk(prefix+name+".", v[name])
				}
			}
		default:
			rest.set(strings.TrimSuffix(prefix, "."), v)
		}
	}
	if walk("", document); len(rest.Values) > 0 {
		rows = append(rows, rest)
	}
	return rows
}

var (
	hasID = lazy.Regexp(`\d\d\d|(^|\PL)\d`)
	// total matches a number at the end of a line.
	total = lazy.Regexp(`(^|[\s:=,;|])(-?\d+(?:\.\d+)?)$`)
)

// lineRows returns a row for each line, and those rows by their lines. It reuses the earlier rows.
func lineRows(content string, earlier map[string]Row) (rows []Row, known map[string]Row) {
	known = make(map[string]Row, len(earlier))
	for line := range strings.Lines(content) {
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		row, seen := earlier[line]
		if !seen {
			line = strings.Clone(line) // or each row would keep a version of the whole file
			row = newRow("", "line", line)
			if m := total().FindStringSubmatch(line); m != nil {
				row.Values["value"] = m[2]
			}
		}
		known[line], rows = row, append(rows, row)
	}
	return rows, known
}
