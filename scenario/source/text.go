package source

import (
	"fmt"
	"strings"
	"unicode"
)

// changesLayout reports whether a character can move the cursor, break a line or reverse text.
func changesLayout(r rune) bool {
	return unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp, unicode.Bidi_Control)
}

// Printable replaces the characters that a terminal would interpret.
func Printable(s string, by rune) string {
	return strings.Map(func(r rune) rune {
		if changesLayout(r) {
			return by
		}
		return r
	}, s)
}

// Visible escapes the characters that change the layout or are invalid in XML, except for tab and
// newline. The escapes use JSON syntax: \u001b.
func Visible(s string) string {
	var b strings.Builder
	for _, r := range strings.ToValidUTF8(s, "\ufffd") {
		unsafe := changesLayout(r) || r == 0xfffe || r == 0xffff
		if unsafe && !strings.ContainsRune("\t\n", r) {
			fmt.Fprintf(&b, `\u%04x`, r)
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}

// Shell returns a command line from which a shell reads the given words.
func Shell(words ...string) string {
	const harmless = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_./-"
	var line []string
	for _, w := range words {
		if w == "" || strings.Trim(w, harmless) != "" {
			w = "'" + strings.ReplaceAll(w, "'", `'\''`) + "'"
		}
		line = append(line, w)
	}
	return strings.Join(line, " ")
}
