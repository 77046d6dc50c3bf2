package scenario

import (
	"fmt"
	"strings"
)

// RegistryCopy returns the URL of the schema registry among the copies, or "".
func (t *Test) RegistryCopy() string {
	for _, url := range t.Copies {
		if strings.HasPrefix(url, "http://") || strings.HasPrefix(url, "https://") {
			return url
		}
	}
	return ""
}

func (c *checker) copies(t *Test) {
	c.refuse(t.InContainer() && len(t.Copies) > 0, "$.test.copies", "copy cannot be combined with compose or image, where the project's own databases are copied")
	for i, text := range t.Copies {
		p, err := ParseProbe(text + ": query")
		isDatabase := err == nil && p.Kind.PasswordVariable() != ""
		c.refuse(!isDatabase && !variable.MatchString(text) && text != t.RegistryCopy(), fmt.Sprintf("$.test.copies[%d]", i),
			"copy: expected a URL that begins with postgres://, mysql://, mongodb:// or redis://, or that of one schema registry")
	}
}

// NeedsNewNumbers reports whether each run must send other numbers, because a server of --reach keeps those of earlier runs.
func (sc *Scenario) NeedsNewNumbers() bool { return sc.Test.Reaches() && sc.Supply() == 0 }
