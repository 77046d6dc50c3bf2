package operation

import (
	"bufio"
	"bytes"
	"io"
	"net/http"
	"strconv"

	"github.com/mqlab/mqlab/internal/lazy"
)

// web follows HTTP/1.
type web struct {
	queue[string] // the methods of the requests

	// The state of the current answer.
	body    []byte
	left    int // bytes of the body or of its current chunk
	chunked bool
}

func greetsHTTP(data []byte) bool {
	line, _, _ := bytes.Cut(data, []byte("\r\n"))
	return bytes.Contains(line, []byte(" HTTP/1."))
}

func (w *web) next(data []byte) (size int, ops []Operation, err error) {
	if data[0] < 'A' || data[0] > 'Z' { // after an upgrade, say
		return 0, nil, errGarbled
	}
	if !bytes.Contains(data, []byte("\r\n\r\n")) {
		return 0, nil, errShort
	}
	unread := bytes.NewReader(data)
	buffered := bufio.NewReader(unread)
	request, err := http.ReadRequest(buffered)
	if err != nil {
		return 0, nil, err
	}
	body, err := io.ReadAll(request.Body)
	if err != nil {
		return 0, nil, errShort
	}
	op := Operation{Protocol: HTTP, Text: request.Method + " " + request.URL.Path, Args: []string{request.URL.RawQuery, string(unzipped(body))}}
	w.push(request.Method)
	return len(data) - unread.Len() - buffered.Buffered(), []Operation{op}, nil
}

// HTTPStart is the first write of an HTTP/1 request, which may end anywhere.
type HTTPStart struct {
	Line       string // the method and the path; empty if the data begins no request
	Head, Body []byte
	Left       int // the bytes of the body that later writes will send
}

var contentLength = lazy.Regexp(`(?im)^content-length:[ \t]*(\d+)`)

// BeginsHTTP reports whether a text begins with the method and the path of a request.
func BeginsHTTP(text string) bool { return httpRequest().MatchString(text) }

// StartOfHTTP reads a single write, without its connection.
func StartOfHTTP(data []byte) HTTPStart {
	s := HTTPStart{Line: string(httpRequest().Find(data))}
	if s.Line == "" {
		return s
	}
	s.Head, s.Body, _ = bytes.Cut(data, []byte("\r\n\r\n"))
	if length := contentLength().FindSubmatch(s.Head); length != nil {
		all, _ := strconv.Atoi(string(length[1])) // no client sends a length that overflows
		s.Left = max(0, all-len(s.Body))
	}
	return s
}

// answer reads a head, the size of a chunk or a piece of a body. It skips other lines, such as trailers.
func (w *web) answer(data []byte, r *round) (size int, err error) {
	line, _, whole := bytes.Cut(data, []byte("\n"))
	switch size = len(line) + 1; {
	case w.left > 0:
		size = min(w.left, len(data))
		w.body, w.left = gather(w.body, data[:size]), w.left-size
	case !whole:
		return 0, errShort
	case w.chunked && len(line) > 1:
		digits, _, _ := bytes.Cut(line, []byte(";"))
		var n uint64
		n, err = strconv.ParseUint(string(bytes.TrimSpace(digits)), 16, 31)
		w.left, w.chunked = int(n), n > 0
	case bytes.Contains(line, []byte("HTTP/1.")):
		return w.head(data, bytes.Index(line, []byte("HTTP/1.")))
	}
	if w.left == 0 && !w.chunked && w.body != nil {
		r.reveal(unzipped(w.body))
		w.body = nil
	}
	return size, err
}

// head reads the head of an answer. The bytes before start are the rest of a body whose beginning was lost.
func (w *web) head(data []byte, start int) (size int, err error) {
	_, rest, whole := bytes.Cut(data, []byte("\r\n\r\n"))
	if size = len(data) - len(rest); !whole {
		return 0, errShort
	}
	response, err := http.ReadResponse(bufio.NewReader(bytes.NewReader(data[start:size])), nil)
	if err != nil || response.StatusCode < http.StatusOK {
		return size, err
	}
	if method, _ := w.pop(); method != http.MethodHead && response.Body != http.NoBody { // an answer may come early
		w.left, w.chunked = int(max(0, response.ContentLength)), response.TransferEncoding != nil
	}
	return size, nil
}
