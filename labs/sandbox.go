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

// way refuses the options that the test's way cannot offer.
func (c *checker) way(t *Test) {
	way := c.sc.Way()
	c.refuse(c.sc.Sampled() && !way.StartsStores(), "$.test.samples",
		"samples require sandbox, without compose or image, because each fault needs a fresh copy of the stores")
	for i := range t.Reach {
		c.refuse(way == InPlace && !c.sc.Jobs(), fmt.Sprintf("$.test.reach[%d]", i),
			"reach requires send, and no queue or topic; a consumer of a broker may reach any server, except in the sandbox")
	}
	c.refuse(way == InContainers && len(t.Reach) > 0, "$.test.reach",
		"reach cannot be combined with a sandbox of containers, whose network has no way out; use a mock, or add the server to the compose file")
	for i := range t.Copies {
		at := fmt.Sprintf("$.test.copies[%d]", i)
		c.refuse(way == InPlace, at, "copy requires sandbox")
		c.refuse(t.InContainer(), at, "copy cannot be combined with compose or image, where the project's own containers serve")
	}
}

func (c *checker) copies(t *Test) {
	for i, text := range t.Copies {
		p, err := ParseProbe(text + ": query")
		isDatabase := err == nil && p.Kind.PasswordVariable() != ""
		c.refuse(!isDatabase && !variable.MatchString(text) && text != t.RegistryCopy(), fmt.Sprintf("$.test.copies[%d]", i),
			"copy: expected a URL that begins with postgres://, mysql://, mongodb:// or redis://, or that of one schema registry")
	}
}
