package moment

import (
	"bytes"
	"regexp"
	"strconv"
)

// Send is the verb of data for a server.
const Send = "send"

// Request is the head of a plain HTTP request.
type Request struct {
	Line string // the method and the path
	Key  string // the idempotency key
	Left int    // the bytes of the body that a later call will send
}

var (
	httpLine   = regexp.MustCompile(`^(GET|HEAD|POST|PUT|PATCH|DELETE) /[^\s?]*`)
	httpLength = regexp.MustCompile(`(?im)^content-length:[ \t]*(\d+)`)
)

// RequestOf reads the head of an HTTP request at the beginning of data.
func RequestOf(data []byte) (r Request, found bool) { return Keys(nil).RequestOf(data) }

// RequestOf is the function RequestOf with further names for the idempotency key.
func (k Keys) RequestOf(data []byte) (r Request, found bool) {
	if r.Line = string(httpLine.Find(data)); r.Line == "" {
		return r, false
	}
	head, body, _ := bytes.Cut(data, []byte("\r\n\r\n"))
	r.Key = k.of(head, body)
	if length := httpLength.FindSubmatch(head); length != nil {
		all, _ := strconv.Atoi(string(length[1])) // no client sends a length that overflows
		r.Left = max(0, all-len(body))
	}
	return r, true
}

// HTTP reports whether the moment begins a plain HTTP request.
func (m Moment) HTTP() bool { return m.Verb == Send && httpLine.MatchString(m.Text) }
