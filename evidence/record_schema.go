package evidence

import (
	"encoding/json"
	"fmt"
	"reflect"

	"github.com/google/jsonschema-go/jsonschema"

	"github.com/mqlab/mqlab/brokers"
)

// Schema returns the JSON Schema of "run" (run.json) or "replay" (replay.json).
func Schema(file string) ([]byte, error) {
	opts := &jsonschema.ForOptions{TypeSchemas: map[reflect.Type]*jsonschema.Schema{reflect.TypeFor[brokers.Address](): {Type: "string"}}}
	var s *jsonschema.Schema
	var err error
	switch file {
	case "run":
		s, err = jsonschema.For[Record](opts)
	case "replay":
		s, err = jsonschema.For[Replay](opts)
	default:
		return nil, fmt.Errorf("no schema of %q; choose run or replay", file)
	}
	if err != nil {
		return nil, fmt.Errorf("derive the schema of %s: %w", file, err)
	}
	return json.MarshalIndent(s, "", "  ")
}
