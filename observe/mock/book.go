package mock

import (
	"bytes"
	"encoding/json"
	"fmt"
	"mime"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
)

// Book holds the requests that the mocks of a test have carried out. The zero value is ready to use.
type Book struct {
	mu      sync.Mutex
	entries []entry
	all     []entry // also has each repeated PUT without a key, which a bulk endpoint would carry out again
}

type entry struct {
	host, line, key, body string
	header                http.Header
}

// repeats reports whether a server recognizes e as the repetition of an earlier request: by its
// idempotency key, or because its method is idempotent.
func (e entry) repeats(o entry) bool {
	if e.host != o.host || e.key != o.key {
		return false
	}
	if e.key == "" {
		return e.line == o.line && e.body == o.body && idempotent(e.line)
	}
	endpoint, _, _ := strings.Cut(e.line, "?")
	earlier, _, _ := strings.Cut(o.line, "?")
	return endpoint == earlier
}

func idempotent(line string) bool {
	return strings.HasPrefix(line, "PUT ") || strings.HasPrefix(line, "DELETE ")
}

// parameters returns the body without the differences that a server does not see, such as the
// order of the fields.
func (e entry) parameters() string {
	if body := []byte(e.body); json.Valid(body) {
		var value any
		in := json.NewDecoder(bytes.NewReader(body))
		in.UseNumber()
		_ = in.Decode(&value) // the text is valid
		sorted, _ := json.Marshal(value)
		return string(sorted)
	}
	kind, options, _ := mime.ParseMediaType(e.header.Get("Content-Type")) // the body of an unknown type stays as it is
	if form, err := url.ParseQuery(e.body); err == nil && kind == "application/x-www-form-urlencoded" {
		return form.Encode()
	}
	return strings.ReplaceAll(e.body, "--"+options["boundary"], "--")
}

// add notes a request, unless it has been carried out. Like Stripe's API, add refuses a known key
// with other parameters.
func (b *Book) add(e entry) (accepted bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	i := slices.IndexFunc(b.entries, e.repeats)
	if i < 0 || e.key == "" && strings.HasPrefix(e.line, "PUT ") {
		b.all = append(b.all, e)
	}
	if i >= 0 {
		return b.entries[i].parameters() == e.parameters()
	}
	b.entries = append(b.entries, e)
	return true
}

// Selects reports whether a filter is the beginning of a request's host, of its path, or of its line,
// which is the method and the path.
func Selects(filter, host, line string) bool {
	_, path, _ := strings.Cut(line, " ")
	return slices.ContainsFunc([]string{host, line, path}, func(text string) bool { return strings.HasPrefix(text, filter) })
}

// Rows returns a row for each request that was carried out and that a filter selects.
func (b *Book) Rows(filter string) (rows []string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, e := range b.entries {
		if Selects(filter, e.host, e.line) {
			rows = append(rows, e.line+" "+e.key+" "+e.body)
		}
	}
	return rows
}

// Effects returns the rows of a Book without each PUT or DELETE that repeats an earlier one for the
// same URL and the same messages, whatever else has changed in its body. messages finds them in a row.
func Effects(rows []string, messages func([]byte) []string) (effects []string) {
	seen := map[string]bool{}
	for _, row := range rows {
		if idempotent(row) {
			effect := fmt.Sprint(strings.SplitN(row, " ", 3)[:2], messages([]byte(row)))
			if seen[effect] {
				continue
			}
			seen[effect] = true
		}
		effects = append(effects, row)
	}
	return effects
}

// CopyFrom replaces the requests with those of another book.
func (b *Book) CopyFrom(other *Book) {
	other.mu.Lock()
	entries, all := slices.Clone(other.entries), slices.Clone(other.all)
	other.mu.Unlock()
	b.mu.Lock()
	defer b.mu.Unlock()
	b.entries, b.all = entries, all
}

// HeaderPrefix precedes the name of a header in a result of Requests.
const HeaderPrefix = "header "

// Requests returns the host, line, key, body and headers of each request that was carried out, and of each repeated PUT
// without a key.
func (b *Book) Requests() (requests []map[string]string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, e := range b.all {
		request := map[string]string{"host": e.host, "line": e.line, "key": e.key, "body": e.parameters()}
		for name, values := range e.header {
			if name != "Content-Length" { // it only repeats what the body shows
				request[HeaderPrefix+strings.ToLower(name)] = strings.Join(values, ", ")
			}
		}
		requests = append(requests, request)
	}
	return requests
}
