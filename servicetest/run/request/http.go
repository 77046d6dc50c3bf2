package request

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"regexp"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/scenario"
)

// mostBody bounds the part of a failed answer that an error holds, in bytes.
const mostBody = 2048

// fetch makes a request of the short form. The request reaches this machine whatever host the URL names.
func fetch(ctx context.Context, method, address string, f scenario.Fixture, g Guide) error {
	req, err := http.NewRequestWithContext(ctx, method, address, bytes.NewReader(f.Body))
	if err != nil {
		return fmt.Errorf("make the request: %w", err)
	}
	if len(f.Body) > 0 {
		req.Header.Set("Content-Type", contentType(f.Body))
	}
	for name, text := range f.Headers {
		req.Header.Set(name, text)
	}
	req.Host = req.Header.Get("Host")
	client := http.Client{
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Transport: &http.Transport{
			DisableKeepAlives: true,
			DialContext:       func(ctx context.Context, _, to string) (net.Conn, error) { return dial(ctx, to, g) },
			// The server is the tested program, whose certificate is made for production or by hand.
			TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, //nolint:gosec // see above
		},
	}
	res, err := client.Do(req)
	if wrapped, ok := errors.AsType[*url.Error](err); ok {
		return fmt.Errorf("no answer: %w", wrapped.Err)
	}
	defer res.Body.Close() //nolint:errcheck // read-only
	body, err := io.ReadAll(io.LimitReader(res.Body, mostBody))
	if !succeeded(res.StatusCode) {
		return errors.New(describe(res.Status, body))
	}
	if _, rest := io.Copy(io.Discard, res.Body); errors.Join(err, rest) != nil {
		return fmt.Errorf("an incomplete answer: %w", errors.Join(err, rest))
	}
	return nil
}

func dial(ctx context.Context, to string, g Guide) (net.Conn, error) {
	host, number, _ := net.SplitHostPort(to) // the transport has joined them
	asked, err := strconv.ParseUint(number, 10, 16)
	if err != nil {
		return nil, fmt.Errorf("there is no port %s", number)
	}
	if addr, err := netip.ParseAddr(host); err != nil || !addr.IsLoopback() {
		host = "localhost"
	}
	port := strconv.Itoa(int(g.Connect(local(uint16(asked)))))
	address := net.JoinHostPort(host, port)
	if f := sandboxOf(g); f != nil {
		if !f.Knows(address) {
			return nil, fmt.Errorf("no program in the sandbox listens on port %s", port)
		}
		address = f.Listener(address)
	}
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err == nil {
		g.Send()
	}
	return conn, err
}

// succeeded accepts the redirect with which a form's handler ends. Any other redirect means that
// the request has not reached its handler.
func succeeded(status int) bool {
	return status/100 == 2 || status == http.StatusFound || status == http.StatusSeeOther
}

var form = regexp.MustCompile(`^[^\s=&]+=[^\s&]*(&[^\s=&]+=[^\s&]*)*$`)

func contentType(body []byte) string {
	switch {
	case json.Valid(body):
		return "application/json"
	case form.Match(body):
		return "application/x-www-form-urlencoded"
	}
	return http.DetectContentType(body)
}

// describe returns a failed HTTP answer as a single line that begins with the status.
func describe(status string, body []byte) string {
	text := strings.Join(strings.Fields(strings.ToValidUTF8(string(body), "")), " ")
	return strings.TrimSuffix(strings.TrimSpace(status)+": "+text, ": ")
}

// failedAnswer matches the head of an HTTP answer that reports a failure.
var failedAnswer = regexp.MustCompile(`(?s)HTTP/1\.[01] ([45]\d\d[^\r\n]*).*?\r\n\r\n`)

// FailureIn describes the failed HTTP answer in the data that a service has sent, or returns "".
func FailureIn(data []byte) string {
	m := failedAnswer.FindSubmatchIndex(data)
	if m == nil {
		return ""
	}
	body := data[m[1]:]
	if bytes.Contains(bytes.ToLower(data[:m[1]]), []byte("transfer-encoding: chunked")) {
		_, body, _ = bytes.Cut(bytes.TrimSuffix(body, []byte("0\r\n\r\n")), []byte("\r\n"))
	}
	return describe(string(data[m[2]:m[3]]), body)
}

// statusClass matches the first digit of the status of a final HTTP answer.
var statusClass = regexp.MustCompile(`HTTP/1\.[01] ([2-5])\d\d`)

// EndsInError reports whether the last answer in the data that a service has sent has a status of 5xx.
func EndsInError(data []byte) bool {
	all := statusClass.FindAllSubmatch(data, -1)
	return all != nil && string(all[len(all)-1][1]) == "5"
}
