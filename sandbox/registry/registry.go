// Package registry is a private Confluent schema registry, which begins as a copy of another.
package registry

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/sr"

	"github.com/mqlab/mqlab/internal/lazy"
)

var (
	request = lazy.Regexp(`^[A-Z]+ (\S*/(schemas/ids/\d|subjects/[^/ ]+/versions)|(?s:.*)application/vnd\.schemaregistry)`)
	// basePath finds the part of a path before the API, such as Apicurio's /apis/ccompat/v7.
	basePath = lazy.Regexp(`^(.*?)/(schemas|subjects|config|compatibility|mode|contexts)(/|$)`)
)

// Addressed reports whether the first bytes of a connection are a request to a registry.
func Addressed(first []byte) bool { return request().Match(first) }

// Registry is filled at its first request.
type Registry struct {
	Address string // as the program knows it
	// Copy is the URL of the registry to copy. Without it, the registry at Local is copied if one answers. Both may be empty.
	Copy, Local string
	Note        func(text string)
	// Filling is called before a copy, and returns the function to call after it.
	Filling func() func(error)

	mu      sync.Mutex
	content *content
}

// Serve answers the requests on a connection.
func (r *Registry) Serve(ctx context.Context, conn io.ReadWriter) {
	for in := bufio.NewReader(conn); ; {
		req, err := http.ReadRequest(in)
		if err != nil {
			return
		}
		var base string
		if m := basePath().FindStringSubmatch(req.URL.Path); m != nil {
			base = m[1]
		}
		filled := r.filled(ctx, base, req.Header.Get("Authorization"))
		if filled == nil || r.answer(http.StripPrefix(base, filled), req, conn) != nil || req.Close {
			return
		}
	}
}

func (r *Registry) answer(h http.Handler, req *http.Request, out io.Writer) error {
	defer req.Body.Close() //nolint:errcheck // skips the rest, and the next read reports an error
	a, _ := inProcess{h}.RoundTrip(req)
	defer a.Body.Close() //nolint:errcheck // in memory
	if _, id, byID := strings.Cut(req.URL.Path, "/schemas/ids/"); byID && a.StatusCode == http.StatusNotFound {
		r.Note(fmt.Sprintf("%s has no schema with the ID %s; --copy http://HOST:PORT names the registry that has it", r.Address, id))
	}
	return a.Write(out)
}

// inProcess is a transport without a connection.
type inProcess struct{ http.Handler }

func (p inProcess) RoundTrip(req *http.Request) (*http.Response, error) {
	recorder := httptest.NewRecorder()
	p.ServeHTTP(recorder, req)
	a := recorder.Result()
	a.ContentLength, a.Request = int64(recorder.Body.Len()), req
	return a, nil
}

// filled returns nil if the copy has failed.
func (r *Registry) filled(ctx context.Context, base, authorization string) *content {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.content == nil {
		done := r.Filling()
		schemas, err := r.original(ctx, base, authorization)
		if err == nil {
			r.content, err = seeded(schemas)
		}
		done(err)
	}
	return r.content
}

// Snapshot is the content of a registry. The zero value is a registry before its first request.
type Snapshot struct {
	filled  bool
	schemas []sr.SubjectSchema
}

// Save returns the present content.
func (r *Registry) Save(ctx context.Context) (Snapshot, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.content == nil {
		return Snapshot{}, nil
	}
	schemas, err := read(ctx, inProcess{r.content}, "http://registry", "")
	return Snapshot{true, schemas}, err
}

// Restore replaces the content.
func (r *Registry) Restore(s Snapshot) (err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.content = nil
	if s.filled {
		r.content, err = seeded(s.schemas)
	}
	return err
}
