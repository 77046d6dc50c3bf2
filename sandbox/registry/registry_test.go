package registry

import (
	"context"
	"encoding/base64"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"
	"github.com/twmb/franz-go/pkg/sr/srfake"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/descriptorpb"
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

func TestACopyKeepsItsGUIDs(t *testing.T) {
	const guid = "3f2c1a9e-5b7d-4c8e-9a10-0123456789ab"
	ctx, r := t.Context(), new(Registry)
	saved := Snapshot{true, []sr.SubjectSchema{{Subject: "orders-value", Version: 1, ID: 7, GUID: guid, Schema: sr.Schema{Schema: `"long"`}}}}
	client := clientOf(t, r)
	for range 2 {
		if err := r.Restore(saved); err != nil {
			t.Fatal(err)
		}
		if s, err := client.SchemaByGUID(ctx, guid); s.GUID != guid || s.Schema.Schema != `"long"` {
			t.Fatalf("got %+v, %v", s, err)
		}
		saved, _ = r.Save(ctx) // the next round shows a failure
	}
}

func TestProtobufSchemasCanBeSerialized(t *testing.T) {
	const text = `syntax = "proto3"; import "money.proto"; message Order { string id = 1; Money total = 2; }`
	ctx, r := t.Context(), new(Registry)
	client := clientOf(t, r)
	err := r.Restore(Snapshot{true, []sr.SubjectSchema{
		{Subject: "orders-value", Version: 1, ID: 7, Schema: sr.Schema{Schema: text, Type: sr.TypeProtobuf}},
		{Subject: "counts-value", Version: 1, ID: 8, Schema: sr.Schema{Schema: `"long"`}},
	}})
	if err != nil {
		t.Fatal(err)
	}
	asDescriptor := sr.WithParams(ctx, sr.Format("serialized"))
	s, err := client.SchemaByID(asDescriptor, 7)
	data, _ := base64.StdEncoding.DecodeString(s.Schema) // an error leaves no descriptor
	var file descriptorpb.FileDescriptorProto
	if proto.Unmarshal(data, &file) != nil || len(file.GetMessageType()) != 1 || file.GetMessageType()[0].GetName() != "Order" {
		t.Errorf("got %+v, %v", s, err)
	}
	if s, err := client.SchemaByID(ctx, 7); s.Schema != text {
		t.Errorf("without the format: got %+v, %v", s, err)
	}
	if s, err := client.SchemaByID(asDescriptor, 8); s.Schema != `"long"` {
		t.Errorf("for Avro: got %+v, %v", s, err)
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
