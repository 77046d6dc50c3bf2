package scenario

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Line is a structured log line: a prefix in brackets, then ordered
// key=value pairs, such as
//
//	[consumer] timestamp=... messageId=... status=received
type Line struct {
	Prefix string
	Pairs  []Pair
}

// Pair is a key=value field of a line.
type Pair struct{ Key, Value string }

// Prefixes lists the valid prefixes of structured lines. Any other line is foreign: kept, but not
// parsed.
func Prefixes() []string {
	return []string{"producer", "relay", "reconcile", "consumer", "archive", "redrive", "read-output", "inspect", "setup", Sink, "replay-gate"}
}

// Get returns the value of a key, or "" if the key is absent.
func (l Line) Get(key string) string {
	for _, p := range l.Pairs {
		if p.Key == key {
			return p.Value
		}
	}
	return ""
}

// Has reports whether the line contains all the given pairs.
func (l Line) Has(where map[string]string) bool {
	for k, v := range where {
		if !slices.Contains(l.Pairs, Pair{k, v}) {
			return false
		}
	}
	return true
}

// String formats the line. The result never contains a newline.
func (l Line) String() string {
	var b strings.Builder
	b.WriteString("[" + l.Prefix + "]")
	for _, p := range l.Pairs {
		b.WriteString(" " + p.Key + "=")
		if plain(p.Value) {
			b.WriteString(p.Value)
		} else {
			b.WriteString(quote(p.Value))
		}
	}
	return b.String()
}

// ParseLine is the inverse of String. ok is false for a foreign line. For a malformed structured
// line, err gives the column.
func ParseLine(s string) (l Line, ok bool, err error) {
	rest, found := strings.CutPrefix(s, "[")
	prefix, rest, closed := strings.Cut(rest, "]")
	foreign := !found || !closed || !slices.Contains(Prefixes(), prefix)
	if foreign {
		return Line{}, false, nil
	}
	l.Prefix = prefix
	at := len(s) - len(rest)
	for at < len(s) {
		if s[at] != ' ' {
			return l, true, fmt.Errorf("column %d: expected a space", at+1)
		}
		at++
		key, after, cut := strings.Cut(s[at:], "=")
		if !cut || !plain(key) {
			return l, true, fmt.Errorf("column %d: expected key=value", at+1)
		}
		value, n, err := parseValue(after)
		if err != nil {
			return l, true, fmt.Errorf("column %d: %w", at+len(key)+2, err)
		}
		l.Pairs = append(l.Pairs, Pair{key, value})
		at += len(key) + 1 + n
	}
	return l, true, nil
}

// parseValue parses the value at the start of s. n is the number of bytes consumed.
func parseValue(s string) (value string, n int, err error) {
	if !strings.HasPrefix(s, `"`) {
		value, _, _ = strings.Cut(s, " ")
		if value != "" && !plain(value) {
			return "", 0, fmt.Errorf("value %q needs quotes", value)
		}
		return value, len(value), nil
	}
	end := 1
	for end < len(s) && s[end] != '"' {
		if s[end] == '\\' {
			end++
		}
		end++
	}
	if end >= len(s) || json.Unmarshal([]byte(s[:end+1]), &value) != nil {
		return "", 0, fmt.Errorf("unterminated or invalid quotes")
	}
	return value, end + 1, nil
}

// plain reports whether s needs no quotes.
func plain(s string) bool {
	if s == "" || !utf8.ValidString(s) {
		return false
	}
	needsQuotes := func(r rune) bool {
		return strings.ContainsRune(` "=\`, r) || !unicode.IsPrint(r)
	}
	return !strings.ContainsFunc(s, needsQuotes)
}

// quote returns s as a JSON string. Invalid UTF-8 becomes U+FFFD.
func quote(s string) string {
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(s); err != nil {
		return `"?"` // a string always encodes
	}
	return strings.TrimSuffix(b.String(), "\n")
}
