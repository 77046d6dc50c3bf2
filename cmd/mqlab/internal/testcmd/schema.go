package testcmd

import (
	"encoding/json"

	"github.com/spf13/pflag"
)

// ConfigSchema returns the JSON Schema of the configuration file, from the flags of a test.
func ConfigSchema() ([]byte, error) {
	type object = map[string]any
	scalar := []string{"string", "number", "boolean"}
	list := func(about string) object {
		single := object{"type": scalar}
		return object{"description": about, "anyOf": []object{single, {"type": "array", "items": single}}}
	}
	keys := object{"command": list("the program: a list of words, or a line that is split without a shell")}
	new(testFlags).flags().VisitAll(func(flag *pflag.Flag) {
		_, about := pflag.UnquoteUsage(flag)
		if _, repeats := flag.Value.(pflag.SliceValue); repeats {
			keys[flag.Name] = list(about)
		} else if flag.Name != "login" && flag.Name != "split" {
			keys[flag.Name] = object{"description": about, "type": scalar}
		}
	})
	own := object{}
	for _, key := range nextKeys() {
		own[key] = keys[key]
	}
	entry := object{"anyOf": []object{{"type": scalar}, {"type": "object", "properties": own, "additionalProperties": false}}}
	keys["next"].(object)["anyOf"] = []object{entry, {"type": "array", "items": entry}}
	test := object{"type": "object", "properties": keys, "additionalProperties": false}
	return json.MarshalIndent(object{
		"$schema": "https://json-schema.org/draft/2020-12/schema", "title": ConfigFile, "type": "object",
		"properties":           object{"tests": object{"type": "object", "minProperties": 1, "additionalProperties": test}},
		"patternProperties":    object{"^" + extension: object{"description": "a place for anchors"}},
		"required":             []string{"tests"},
		"additionalProperties": false,
	}, "", "  ")
}
