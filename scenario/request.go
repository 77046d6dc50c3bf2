package scenario

import (
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/brokers"
)

// shortForm matches the beginning of a request that needs no command.
var shortForm = regexp.MustCompile(`(?is)^\s*(GET|POST|PUT|PATCH|DELETE)\s+(.*?)\s*$`)

// ShortRequest splits a request of the form METHOD URL. Any other request is a command.
func ShortRequest(request string) (method, address string, is bool) {
	m := shortForm.FindStringSubmatch(request)
	if m == nil {
		return "", "", false
	}
	return strings.ToUpper(m[1]), m[2], true
}

// Request returns the text that calls a tested service, or "".
func (sc *Scenario) Request() string {
	if sc.Test == nil {
		return ""
	}
	return sc.Test.Request
}

// OnlyRequests reports whether the tested program gets requests and reads no queue or topic.
func (sc *Scenario) OnlyRequests() bool { return sc.Request() != "" && sc.Destination.Name() == "" }

// Calls reports whether any message of the life cycle is a request.
func (t *Test) Calls() bool {
	return t.Request != "" || slices.ContainsFunc(t.Next, func(n Next) bool { return n.Request != "" })
}

// validRequest reports whether a request is a command, or has a proper URL.
func validRequest(request string) bool {
	_, address, short := ShortRequest(request)
	u, err := url.Parse(fill(address, "1"))
	valid := err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Host != "" && !strings.ContainsAny(address, " \t\n")
	if valid && u.Port() != "" {
		_, err = strconv.ParseUint(u.Port(), 10, 16)
		valid = err == nil
	}
	return !short || valid || variable.MatchString(address)
}

func (c *checker) request(t *Test) {
	const at = "$.test.request"
	c.refuse(t.Retry && !t.Calls(), "$.test.retry", "retry requires request")
	if t.Request == "" {
		return
	}
	_, _, short := ShortRequest(t.Request)
	c.refuse(!validRequest(t.Request), at,
		"expected a method and a URL, such as POST http://localhost:8080/pay")
	c.refuse(!short && (c.sc.Message != "" || c.sc.Headers != nil), at,
		"message and header belong to a request such as POST http://localhost:8080/pay, and not to a command")
	c.refuse(c.sc.Send != "", at, "request cannot be combined with send")
	c.refuse(c.sc.Key != "", at, "request cannot be combined with key")
	c.refuse(t.Ordered, at, "request cannot be combined with ordered, because requests overlap")
	c.refuse(c.lab.Product == brokers.NoProduct && t.Create != nil, "$.test.create", "create requires a broker")
}
