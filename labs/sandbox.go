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

// container refuses the options that a test in containers cannot offer.
func (c *checker) container(t *Test) {
	if !t.InContainer() {
		return
	}
	c.refuse(c.sc.Sampled(), "$.test.samples", "samples cannot be combined with compose or image, because each fault needs a fresh copy of the stores")
	c.refuse(len(t.Reach) > 0, "$.test.reach",
		"reach cannot be combined with compose or image, whose network has no way out; use a mock, or add the server to the compose file")
	c.refuse(len(t.Copies) > 0, "$.test.copies", "copy cannot be combined with compose or image, where the project's own containers serve")
}

func (c *checker) copies(t *Test) {
	for i, text := range t.Copies {
		p, err := ParseProbe(text + ": query")
		isDatabase := err == nil && p.Kind.PasswordVariable() != ""
		c.refuse(!isDatabase && !variable.MatchString(text) && text != t.RegistryCopy(), fmt.Sprintf("$.test.copies[%d]", i),
			"copy: expected a URL that begins with postgres://, mysql://, mongodb:// or redis://, or that of one schema registry")
	}
}
