package mock

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/internal/textfile"
)

// mapping is the part of a WireMock stub that mqlab supports.
type mapping struct {
	priority  int
	method    string
	url       *regexp.Regexp // nil matches all
	withQuery bool

	status int
	header http.Header
	body   []byte
	delay  time.Duration

	// unsupported is the first key that mqlab does not know. To ignore it would change the answers, so a request that may
	// match the mapping gets none.
	unsupported error
}

// longestDelay keeps a test's waits bounded.
const longestDelay = 10 * time.Minute

const anyMethod = "ANY"

func (m *mapping) matches(req *http.Request) bool {
	if m.method != anyMethod && m.method != req.Method {
		return false
	}
	if m.withQuery {
		return m.url.MatchString(req.URL.RequestURI())
	}
	return m.url == nil || m.url.MatchString(req.URL.EscapedPath())
}

func (m *mapping) response(req *http.Request) *http.Response {
	a := answerOf(req, m.status, m.body)
	maps.Copy(a.Header, m.header)
	return a
}

func parseMapping(v textfile.Value, bodies string) (mapping, error) {
	const defaultPriority = 5
	m := mapping{priority: defaultPriority, method: anyMethod, status: http.StatusOK, header: http.Header{}}
	if !v.Get("request").Is('{') || !v.Get("response").Is('{') {
		return m, v.Errorf(`expected a mapping with the objects "request" and "response"`)
	}
	err := eachMember(v, func(member textfile.Value) error {
		switch member.Key {
		case "request":
			return eachMember(member, m.readRequest)
		case "response":
			return eachMember(member, func(v textfile.Value) error { return m.readResponse(v, bodies) })
		case "priority":
			return member.Into(&m.priority, "a whole number")
		case "id", "uuid", "name", "persistent", "metadata", "insertionIndex", "$schema":
			return nil
		}
		m.lacks(member, "request, response and priority")
		return nil
	})
	return m, err
}

func eachMember(object textfile.Value, read func(textfile.Value) error) error {
	seen := map[string]bool{}
	for _, member := range object.Children() {
		if seen[member.Key] {
			return member.Errorf("%.80q stands twice", member.Key)
		}
		seen[member.Key] = true
		if member.Is('n') { // null
			continue
		}
		if err := read(member); err != nil {
			return err
		}
	}
	return nil
}

// lacks notes a key that mqlab does not know. That is no error yet.
func (m *mapping) lacks(v textfile.Value, supported string) {
	m.unsupported = cmp.Or(m.unsupported, v.Errorf("mqlab does not support %.80q; here it reads %s", v.Key, supported))
}

func (m *mapping) readRequest(v textfile.Value) error {
	switch v.Key {
	case "method":
		err := v.Into(&m.method, "a string")
		m.method = strings.ToUpper(strings.TrimSpace(m.method))
		if m.method == "" || strings.ContainsFunc(m.method, func(r rune) bool { return r < 'A' || r > 'Z' }) {
			return v.Errorf("expected a method such as GET, POST or ANY, not %.40q", m.method)
		}
		return err
	case "url", "urlPath", "urlPattern", "urlPathPattern", "urlPathTemplate":
		return m.readURL(v)
	}
	m.lacks(v, "method, url, urlPath, urlPattern, urlPathPattern and urlPathTemplate")
	return nil
}

var quotedVariable = lazy.Regexp(`\\\{[^/]+?\\\}`)

func (m *mapping) readURL(v textfile.Value) (err error) {
	var pattern string
	if err := v.Into(&pattern, "a string"); err != nil {
		return err
	}
	if m.url != nil {
		return v.Errorf("a request may have only one key for its URL")
	}
	if !strings.HasSuffix(v.Key, "Pattern") {
		if !strings.HasPrefix(pattern, "/") {
			return v.Errorf("%q must begin with /", v.Key)
		}
		pattern = regexp.QuoteMeta(pattern)
	}
	if v.Key == "urlPathTemplate" {
		pattern = quotedVariable().ReplaceAllString(pattern, "[^/]+")
		pattern = strings.ReplaceAll(pattern, regexp.QuoteMeta("**"), ".*")
	}
	m.withQuery = !strings.HasPrefix(v.Key, "urlPath")
	if m.url, err = regexp.Compile("^(?:" + pattern + ")$"); err != nil {
		return v.Errorf("%w", err)
	}
	return nil
}

func (m *mapping) readResponse(v textfile.Value, bodies string) error {
	switch v.Key {
	case "status":
		if err := v.Into(&m.status, ""); err != nil || m.status < 200 || m.status > 599 {
			return v.Errorf(`"status" must be a number between 200 and 599`)
		}
		return nil
	case "headers":
		return cmp.Or(v.Into(new(map[string]any), "an object"), eachMember(v, m.readHeader))
	case "body", "jsonBody", "base64Body", "bodyFileName":
		if m.body != nil {
			return v.Errorf("a response may have only one key for its body")
		}
		return m.readBody(v, bodies)
	case "fixedDelayMilliseconds":
		var milliseconds int64
		if err := v.Into(&milliseconds, ""); err != nil || milliseconds < 0 || milliseconds > longestDelay.Milliseconds() {
			return v.Errorf("%q must be a whole number between 0 and %d", v.Key, longestDelay.Milliseconds())
		}
		m.delay = time.Duration(milliseconds) * time.Millisecond
		return nil
	}
	m.lacks(v, "status, headers, body, jsonBody, base64Body, bodyFileName and fixedDelayMilliseconds")
	return nil
}

func (m *mapping) readHeader(v textfile.Value) error {
	values := []string{""}
	var target any = &values[0]
	if v.Is('[') {
		target = &values
	}
	err := v.Into(target, "a string, or a list of strings")
	m.header[http.CanonicalHeaderKey(v.Key)] = values
	return err
}

func (m *mapping) readBody(v textfile.Value, bodies string) (err error) {
	if !utf8.Valid(v.Raw) {
		return v.Errorf("the body is not in UTF-8; save the file in that encoding, or use base64Body")
	}
	switch v.Key {
	case "jsonBody":
		var compact bytes.Buffer
		err = json.Compact(&compact, v.Raw)
		m.body = compact.Bytes()
		return err
	case "base64Body":
		return v.Into(&m.body, "a string in Base64")
	}
	var text string
	if err := v.Into(&text, "a string"); err != nil || v.Key == "body" {
		m.body = []byte(text)
		return err
	}
	name := strings.TrimPrefix(text, "/")
	if !filepath.IsLocal(name) {
		return v.Errorf("read the body: %.80q is not in %s", name, bodies)
	}
	if m.body, err = textfile.ReadBytes(filepath.Join(bodies, name), mostFile); err != nil {
		return v.Errorf("read the body in %s: %w", bodies, err)
	}
	return nil
}
