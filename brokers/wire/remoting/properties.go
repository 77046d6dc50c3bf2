package remoting

import (
	"maps"
	"slices"
	"strings"
)

const (
	nameEnd     = "\x01"
	propertyEnd = "\x02"
)

// ParseProperties parses name \x01 value \x02 pairs. Malformed pairs are skipped, as on
// the real broker.
func ParseProperties(s string) map[string]string {
	ps := map[string]string{}
	for item := range strings.SplitSeq(s, propertyEnd) {
		name, value, ok := strings.Cut(item, nameEnd)
		wellFormed := ok && name != "" && !strings.Contains(value, nameEnd)
		if wellFormed {
			ps[name] = value
		}
	}
	return ps
}

// FormatProperties encodes properties, sorted by name.
func FormatProperties(ps map[string]string) string {
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(ps)) {
		b.WriteString(name + nameEnd + ps[name] + propertyEnd)
	}
	return b.String()
}
