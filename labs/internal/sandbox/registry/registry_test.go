package registry

import (
	"context"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"
	"github.com/twmb/franz-go/pkg/sr/srfake"
)

func clientOf(t *testing.T, r *Registry) *sr.Client {
	var serving sync.WaitGroup
	via := &http.Transport{DialContext: func(context.Context, string, string) (net.Conn, error) {
		near, far := net.Pipe()
		serving.Go(func() {
			r.Serve(t.Context(), far)
			_ = far.Close()
		})
		return near, nil
	}}
	t.Cleanup(serving.Wait)
	t.Cleanup(via.CloseIdleConnections)
	r.Note, r.Filling = func(text string) { t.Log(text) }, func() func(error) { return func(err error) { t.Log(err) } }
	client, err := sr.NewClient(sr.HTTPClient(&http.Client{Transport: via}), sr.BearerToken("t"))
	if err != nil {
		t.Fatal(err)
	}
	return client
}

func TestCopyKeepsIDsAndSparesTheOriginal(t *testing.T) {
	ctx, original := t.Context(), srfake.New(srfake.WithAuth("Bearer t"))
	defer original.Close()
	original.SeedSchema("orders-value", 3, 41, sr.Schema{Schema: `"long"`})
	r := &Registry{Local: strings.TrimPrefix(original.URL(), "http://")}
	client := clientOf(t, r)
	if s, err := client.SchemaByID(ctx, 41); s.Schema != `"long"` {
		t.Fatalf("got %+v, %v", s, err)
	}
	saved, err := r.Save(ctx)
	if err != nil {
		t.Fatal(err)
	}
	for _, schema := range []string{`"int"`, `"string"`} {
		if s, err := client.CreateSchema(ctx, "events-value", sr.Schema{Schema: schema}); s.ID != 42 {
			t.Errorf("got %+v, %v", s, err)
		}
		if err := r.Restore(saved); err != nil {
			t.Fatal(err)
		}
	}
	if original.SubjectExists("events-value") {
		t.Error("the original has changed")
	}
	if _, err := clientOf(t, &Registry{Copy: original.URL()}).Subjects(ctx); err == nil {
		t.Error("a copy without a login has worked")
	}
}

func TestAddressed(t *testing.T) {
	for first, want := range map[string]bool{
		"GET /schemas/ids/7?fetchMaxId=false HTTP/1.1":                           true,
		"GET /config HTTP/1.1\r\nAccept: application/vnd.schemaregistry.v1+json": true,
		"GET /subjects/maths HTTP/1.1\r\nAccept: application/json":               false,
	} {
		if Addressed([]byte(first)) != want {
			t.Errorf("%q: want %v", first, want)
		}
	}
}
