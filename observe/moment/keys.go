package moment

import (
	"bytes"
	"regexp"
	"slices"
)

// Keys finds the idempotency keys of HTTP requests. The zero value knows only the usual names.
type Keys []keyName

// keyName has the patterns for a key's name. The groups of each pattern hold the key.
type keyName struct{ header, field *regexp.Regexp }

func newKeyName(header, field string) keyName {
	return keyName{
		header: regexp.MustCompile(`(?im)^(?:` + header + `):[ \t]*([^\r\n]*\S)`),
		field:  regexp.MustCompile(`(?i)(?:` + field + `)(?:"\s*:\s*(?:"([^"]+)"|(-?\d[\d.]*))|=([^&\s]+))`),
	}
}

var usualKey = newKeyName(`[\w-]*idempoten[\w-]*|(?:paypal|repeatability)-request-id`,
	`idempotenc[ey][_-]?(?:key|token)|ClientRequestToken`)

// KeysNamed returns Keys that prefers the headers, parameters and JSON fields with the given names.
func KeysNamed(names []string) (k Keys) {
	for _, name := range names {
		name = regexp.QuoteMeta(string([]rune(name))) // a pattern must be valid UTF-8
		k = append(k, newKeyName(name, `(?:^|["?&])`+name))
	}
	return k
}

// In returns the idempotency key in a JSON body or a form, or "".
func (k Keys) In(body []byte) string { return k.of(nil, body) }

func (k Keys) of(head, body []byte) string {
	line, _, _ := bytes.Cut(head, []byte("\r\n"))
	for _, name := range append(slices.Clip(k), usualKey) {
		for _, key := range [][][]byte{name.header.FindSubmatch(head), name.field.FindSubmatch(body), name.field.FindSubmatch(line)} {
			if key != nil {
				return string(bytes.Join(key[1:], nil))
			}
		}
	}
	return ""
}
