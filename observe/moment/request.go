package moment

import "github.com/mqlab/mqlab/observe/operation"

// Send is the verb of data for a server.
const Send = "send"

// Request is the head of a plain HTTP request.
type Request struct {
	Line string // the method and the path
	Key  string // the idempotency key
	Left int    // the bytes of the body that a later call will send
}

// RequestOf is the function RequestOf with further names for the idempotency key.
func (k Keys) RequestOf(data []byte) (r Request, found bool) {
	start := operation.StartOfHTTP(data)
	if start.Line == "" {
		return r, false
	}
	return Request{Line: start.Line, Key: k.of(start.Head, start.Body), Left: start.Left}, true
}

// HTTP reports whether the moment begins a plain HTTP request.
func (m Moment) HTTP() bool { return m.Verb == Send && operation.BeginsHTTP(m.Text) }
