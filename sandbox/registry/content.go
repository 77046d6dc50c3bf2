package registry

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"

	"github.com/twmb/franz-go/pkg/sr"
	"github.com/twmb/franz-go/pkg/sr/srfake"
)

// content is the library's registry, with what that lacks: the GUIDs of an original, and the serialized format.
type content struct {
	fake http.Handler
	// These replace the GUIDs of the copied schemas with those that the library has derived, and back.
	toDerived, toOriginal *strings.Replacer
}

// seeded returns a registry in which the schemas keep their IDs and GUIDs, because the messages refer to those.
func seeded(schemas []sr.SubjectSchema) (_ *content, err error) {
	var s sr.SubjectSchema
	defer func() { // the library panics at a schema that it finds invalid
		if why := recover(); why != nil {
			err = fmt.Errorf("copy version %d of the schema %s: %v", s.Version, s.Subject, why)
		}
	}()
	fake := srfake.NewRegistry()
	var toDerived, toOriginal []string
	for _, s = range schemas {
		fake.SeedSchema(s.Subject, s.Version, s.ID, s.Schema)
		if copied, found := fake.GetSchema(s.Subject, s.Version); found && s.GUID != "" {
			toDerived, toOriginal = append(toDerived, s.GUID, copied.GUID), append(toOriginal, copied.GUID, s.GUID)
		}
	}
	return &content{fake.Handler(), strings.NewReplacer(toDerived...), strings.NewReplacer(toOriginal...)}, nil
}

func (c *content) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	req = req.Clone(req.Context())
	req.URL.Path = c.toDerived.Replace(req.URL.Path)
	answer := httptest.NewRecorder()
	c.fake.ServeHTTP(answer, req)
	body := []byte(c.toOriginal.Replace(answer.Body.String()))
	if req.URL.Query().Get("format") == "serialized" && answer.Code == http.StatusOK {
		body = withSerializedSchemas(body)
	}
	w.Header().Set("Content-Type", answer.Header().Get("Content-Type"))
	w.WriteHeader(answer.Code)
	_, _ = w.Write(body) // in memory
}

// withSerializedSchemas takes an answer that is a schema's text, an object with a schema, or a list of those.
func withSerializedSchemas(body []byte) []byte {
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.UseNumber()
	var answer any
	if decoder.Decode(&answer) != nil {
		return []byte(serialized(string(body)))
	}
	changed, _ := json.Marshal(serializeAll(answer)) // it has just been JSON
	return changed
}

func serializeAll(answer any) any {
	switch a := answer.(type) {
	case string:
		return serialized(a)
	case map[string]any:
		if schema, has := a["schema"].(string); has {
			a["schema"] = serialized(schema)
		}
	case []any:
		for i := range a {
			a[i] = serializeAll(a[i])
		}
	}
	return answer
}
