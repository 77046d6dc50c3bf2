package scenario

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/google/jsonschema-go/jsonschema"
)

// SharedSchema turns the JSON Schema of a scenario or of an expected file into the schema of a
// shared file. No entry is required, because the entry may be in a section.
func SharedSchema(plain []byte, known []string) ([]byte, error) {
	var section jsonschema.Schema
	if err := json.Unmarshal(plain, &section); err != nil {
		return nil, fmt.Errorf("derive the schema of a shared file: %w", err)
	}
	section.Required, section.OneOf, section.PropertyNames, section.If, section.Else = nil, nil, nil, nil, nil
	file := section.CloneSchemas()
	section.Schema = ""
	sectionKey := fmt.Sprintf(`^(%s)( *, *(%[1]s))*$`, strings.Join(known, "|"))
	file.PatternProperties = map[string]*jsonschema.Schema{sectionKey: &section}
	if isScenario := file.Properties != nil; isScenario {
		file.Properties[brokersKey] = &jsonschema.Schema{
			Description: "the brokers on which the lab runs; default: all",
			Type:        "array",
			MinItems:    jsonschema.Ptr(1),
			Items:       &jsonschema.Schema{Enum: Enum(known)},
		}
	}
	return json.MarshalIndent(file, "", "  ")
}
