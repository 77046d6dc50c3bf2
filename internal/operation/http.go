package operation

import (
	"bufio"
	"bytes"
	"io"
	"net/http"
)

// web follows HTTP/1.
type web struct{}

func greetsHTTP(data []byte) bool {
	line, _, _ := bytes.Cut(data, []byte("\r\n"))
	return bytes.Contains(line, []byte(" HTTP/1."))
}

func (web) next(data []byte) (size int, ops []Operation, err error) {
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
	op := Operation{Protocol: HTTP, Text: request.Method + " " + request.URL.Path, Args: []string{request.URL.RawQuery, string(body)}}
	return len(data) - unread.Len() - buffered.Buffered(), []Operation{op}, nil
}
