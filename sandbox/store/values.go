package store

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

const (
	null    = "null"
	deepest = 5 // levels of an object that become columns
)

// text returns a value of a database or of JSON as Row.Values holds it.
func text(value any) string {
	switch v := value.(type) {
	case nil:
		return null
	case string:
		return v
	case int64:
		return strconv.FormatInt(v, 10)
	case float32:
		return strconv.FormatFloat(float64(v), 'f', -1, 32)
	case time.Time:
		return v.UTC().Format(time.RFC3339Nano)
	case json.Number:
		if f, err := v.Float64(); err == nil && strings.ContainsAny(string(v), "eE") {
			return text(f)
		}
	case []any, map[string]any:
		if b, err := json.Marshal(v); err == nil {
			return string(b)
		}
	}
	return connect.Text(value)
}

// decode returns a JSON text that begins with one of some brackets as a value, and any other text as it is.
func decode(s, brackets string) (value any) {
	if trimmed := strings.TrimSpace(s); trimmed != "" && strings.Contains(brackets, trimmed[:1]) {
		d := json.NewDecoder(strings.NewReader(trimmed))
		if d.UseNumber(); d.Decode(&value) == nil && int(d.InputOffset()) == len(trimmed) {
			return value
		}
	}
	return s
}

// newRow returns a row from pairs of a column and its value.
func newRow(key string, pairs ...any) Row {
	r := Row{Key: key, Values: map[string]string{}}
	for i := 1; i < len(pairs); i += 2 {
		r.set(text(pairs[i-1]), pairs[i])
	}
	return r
}

// set adds a column, or a column for each field of an object.
func (r Row) set(column string, value any) {
	if s, isText := value.(string); isText {
		value = decode(s, "{")
	}
	object, _ := value.(map[string]any)
	if len(object) == 0 || strings.Count(column, ".") >= deepest {
		r.Values[column] = text(value)
		return
	}
	for name, field := range object {
		r.set(column+"."+name, field)
	}
}

var longWord = lazy.Regexp(`[A-Za-z0-9]{16,}`)

// general returns the name of a key or a file with # instead of its IDs.
func general(name string) string {
	return moment.General(longWord().ReplaceAllStringFunc(name, func(word string) string {
		// A random ID has digits before its end, or more capitals than a name in camel case.
		capitals := len(strings.FieldsFunc(word, unicode.IsLower))
		if strings.ContainsFunc(strings.TrimRightFunc(word, unicode.IsDigit), unicode.IsDigit) || capitals*4 > len(word) {
			return "#"
		}
		return word
	}))
}

// families collects the rows of keys or files by their general names.
type families map[string]Table

func (f families) add(kind scenario.ProbeKind, name string, partial bool, rows []Row) {
	f[name] = Table{Kind: kind, Name: name, Partial: partial || f[name].Partial, Rows: append(f[name].Rows, rows...)}
}

func (f families) tables() []Table {
	return slices.SortedFunc(maps.Values(f), func(a, b Table) int { return cmp.Compare(a.Name, b.Name) })
}

// Fields returns a value as the columns of a row. A JSON object has a column for each field.
func Fields(column, value string) map[string]string { return newRow("", column, value).Values }
