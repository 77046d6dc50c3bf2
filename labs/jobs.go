package labs

import (
	"fmt"
	"net"
	"strconv"
	"strings"
)

// Jobs reports whether the tested program takes its messages from a server that has no proxy.
func (sc *Scenario) Jobs() bool {
	t := sc.Test
	return t != nil && sc.Send != "" && sc.Destination.Name()+t.Request == "" && len(t.Servers)+len(t.Reach) > 0
}

func (c *checker) jobs(t *Test) {
	for i, text := range t.Reach {
		at := fmt.Sprintf("$.test.reach[%d]", i)
		host, port, _ := net.SplitHostPort(text) // both are empty after an error
		number, err := strconv.ParseUint(port, 10, 16)
		isAddress := host != "" && !strings.ContainsAny(host, " /@") && err == nil && number > 0
		isSocket := strings.HasPrefix(text, "/") || strings.HasPrefix(text, "@")
		c.refuse(!isAddress && !isSocket && !variable.MatchString(text),
			at, "reach: expected HOST:PORT, such as localhost:5432, or the path of a Unix socket, not %q", text)
	}
}
