package labs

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

func (c *checker) sandbox(t *Test) {
	for i, text := range t.Copies {
		at := fmt.Sprintf("$.test.copies[%d]", i)
		p, err := ParseProbe(text + ": query")
		isDatabase := err == nil && p.Kind.PasswordVariable() != ""
		c.refuse(!isDatabase && !variable.MatchString(text) && text != t.RegistryCopy(), at,
			"copy: expected a URL that begins with postgres://, mysql://, mongodb:// or redis://, or that of one schema registry")
		c.refuse(!t.Sandbox, at, "copy requires sandbox")
		c.refuse(t.InContainer(), at, "copy cannot be combined with compose or image, where the project's own containers serve")
	}
	c.refuse(t.Sandbox && t.InContainer() && len(t.Reach) > 0, "$.test.reach",
		"reach cannot be combined with a sandbox of containers, whose network has no way out; use a mock, or add the server to the compose file")
}
