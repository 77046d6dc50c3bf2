package registry

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/sr"
)

// The limits of a copy.
const (
	mostSubjects = 5000
	copyTimeout  = time.Minute
)

// original reads the schemas with which the registry begins. Only the program's own registry gets the program's login.
func (r *Registry) original(ctx context.Context, base, authorization string) (schemas []sr.SubjectSchema, err error) {
	ctx, cancel := context.WithTimeout(ctx, copyTimeout)
	defer cancel()
	direct := new(http.Transport)
	defer direct.CloseIdleConnections()
	switch {
	case r.Copy != "":
		schemas, err = read(ctx, direct, strings.TrimSuffix(r.Copy, "/"), "")
	case r.Local == "":
		r.Note("empty, instead of " + r.Address)
		return nil, nil
	default:
		schemas, err = read(ctx, direct, "http://"+r.Local+base, authorization)
		if errors.Is(err, syscall.ECONNREFUSED) {
			r.Note("empty; nothing answers at " + r.Address)
			return nil, nil
		}
	}
	if err != nil {
		return nil, fmt.Errorf("copy the schema registry for %s: %w; --copy takes its URL, with a login if it needs one", r.Address, err)
	}
	r.Note(fmt.Sprintf("a copy of %d schema(s) for %s", len(schemas), r.Address))
	return schemas, nil
}

// read returns all schemas in the order of their IDs, in which a schema follows those that it refers to.
func read(ctx context.Context, via http.RoundTripper, url, authorization string) (all []sr.SubjectSchema, _ error) {
	client, err := sr.NewClient(sr.URLs(url), sr.HTTPClient(&http.Client{Transport: via}), sr.PreReq(func(req *http.Request) error {
		if authorization != "" {
			req.Header.Set("Authorization", authorization)
		}
		return nil
	}))
	if err != nil {
		return nil, err
	}
	subjects, err := client.Subjects(ctx)
	if len(subjects) > mostSubjects {
		return nil, fmt.Errorf("it has %d subjects, and the limit is %d", len(subjects), mostSubjects)
	}
	for _, subject := range subjects {
		versions, err := client.Schemas(ctx, subject)
		if err != nil {
			return nil, fmt.Errorf("read the subject %s: %w", subject, err)
		}
		all = append(all, versions...)
	}
	slices.SortStableFunc(all, func(a, b sr.SubjectSchema) int { return cmp.Compare(a.ID, b.ID) })
	return all, err
}
