package runner

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/jsonschema-go/jsonschema"

	"github.com/mqlab/mqlab/evidence"
)

// A real run's files match their schemas.
func TestSchemaOfRun(t *testing.T) {
	t.Parallel()
	whole := recorded(t)
	broken := scene{steps: "  - {name: consumer}\n", left: 1, acts: map[string][]string{"consumer": {"raise 9"}},
		hook: refuse}.play(t)
	for _, dir := range []string{whole.load(t).Dir, broken.load(t).Dir} {
		for of, file := range map[string]string{"run": evidence.RecordFile, "replay": evidence.ReplayFile} {
			b, err := os.ReadFile(filepath.Join(dir, file))
			if err != nil {
				t.Fatal(err)
			}
			var v any
			if err := json.Unmarshal(b, &v); err != nil {
				t.Fatal(err)
			}
			r := runSchema(t, of)
			if err := r.Validate(v); err != nil {
				t.Errorf("%s: %v", file, err)
			}
			v.(map[string]any)["surprise"] = 1
			if err := r.Validate(v); err == nil {
				t.Errorf("the schema of %s takes any key", of)
			}
		}
	}
}

func TestSchemaOfSomethingElse(t *testing.T) {
	t.Parallel()
	if _, err := evidence.Schema("labs"); err == nil || !strings.Contains(err.Error(), "choose run or replay") {
		t.Errorf("SchemaOf(labs): %v", err)
	}
}

func runSchema(t *testing.T, of string) *jsonschema.Resolved {
	t.Helper()
	b, err := evidence.Schema(of)
	if err != nil {
		t.Fatal(err)
	}
	var s jsonschema.Schema
	if err := json.Unmarshal(b, &s); err != nil {
		t.Fatal(err)
	}
	r, err := s.Resolve(nil)
	if err != nil {
		t.Fatal(err)
	}
	return r
}
