package source

import (
	"regexp"
	"strings"
	"unicode/utf8"
)

// oddSpace matches a line up to a tab in its indentation, or up to a no-break space in its indentation
// or after its key.
var oddSpace = regexp.MustCompile(`^( *\t|(?: *| *-| *[\w-]+:) *[\x{A0}\x{202F}\x{2007}\x{3000}])\s*[^#\s]`)

// wideColon matches a line up to a full-width colon after its key, as a Chinese keyboard types it.
var wideColon = regexp.MustCompile(`^[ -]*[\w-]+：`)

// OddSpace returns an error for the first character that looks like a space or a colon and is none for YAML, or
// nil. Such a character is valid inside a long text, so ask only about a file that has a mistake.
func (f File) OddSpace() error {
	for i, line := range strings.Split(f.Text, "\n") {
		if key := wideColon.FindString(line); key != "" {
			return f.ErrorAt(Place{i + 1, utf8.RuneCountInString(key)}, "a full-width colon: replace it with a plain colon and a space")
		}
		m := oddSpace.FindStringSubmatch(line)
		if m == nil {
			continue
		}
		message := "a no-break space or a wide space, as from a web page: replace it with a plain space"
		if strings.HasSuffix(m[1], "\t") {
			message = "a tab in the indentation: YAML allows only spaces there"
		}
		return f.ErrorAt(Place{i + 1, utf8.RuneCountInString(m[1])}, message)
	}
	return nil
}
