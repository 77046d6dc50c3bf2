package assert

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/google/jsonschema-go/jsonschema"

	"github.com/mqlab/mqlab/scenario"
)

// Schema returns the JSON Schema of an expected file, derived from the tables of measures and
// keys. Only Read can check step names, messages and broker-specific words.
func Schema() ([]byte, error) {
	one := &jsonschema.Schema{}
	for _, m := range measures() {
		one.OneOf = append(one.OneOf, m.schema())
	}
	b, err := json.MarshalIndent(&jsonschema.Schema{
		Schema: "https://json-schema.org/draft/2020-12/schema", Title: "mqlab expected file",
		Description:   "the assertions of a lab by name, in report order",
		Type:          "object",
		MinProperties: jsonschema.Ptr(1), PropertyNames: &jsonschema.Schema{Pattern: namePattern},
		AdditionalProperties: one,
	}, "", "  ")
	if err != nil {
		return nil, fmt.Errorf("write the schema of an expected file: %w", err)
	}
	return append(b, '\n'), nil
}

// schema returns the schema of an assertion with this measure.
func (m measure) schema() *jsonschema.Schema {
	s := object(append([]string{m.name, "want"}, m.needs...), map[string]*jsonschema.Schema{})
	s.Title = m.name
	allowed := append([]string{m.name, "want", "why"}, m.takes...)
	for _, k := range keys() {
		if !slices.Contains(allowed, k.name) {
			continue
		}
		if k.name == "want" {
			k.schema = m.want.schema
		}
		value := *k.schema()
		value.Description = k.doc
		s.Properties[k.name] = &value
		s.PropertyOrder = append(s.PropertyOrder, k.name)
	}
	return s
}

// pairsSchema returns the schema of a line filter.
func pairsSchema() *jsonschema.Schema {
	return &jsonschema.Schema{Type: "object", MinProperties: jsonschema.Ptr(1),
		PropertyNames: &jsonschema.Schema{Enum: scenario.Enum(scenario.Keys())}, AdditionalProperties: scalarSchema(),
		Properties: map[string]*jsonschema.Schema{"status": {Enum: scenario.Enum(scenario.StatusNames())},
			// YAML writes true and false without quotes.
			"redelivered": {Enum: []any{"true", "false", "unknown", true, false}}}}
}

// columnsSchema returns the schema of a rows filter, which implies status=row.
func columnsSchema() *jsonschema.Schema {
	s := pairsSchema()
	s.Properties["status"] = never()
	return s
}

func spanSchema() *jsonschema.Schema {
	mark := object([]string{"step", "status"}, map[string]*jsonschema.Schema{
		"step": textSchema(), "status": {Enum: scenario.Enum(scenario.StatusNames())}, "message": textSchema()})
	return object([]string{"from", "to"}, map[string]*jsonschema.Schema{"from": mark, "to": mark})
}

func atSchema() *jsonschema.Schema {
	at := object([]string{"step"}, map[string]*jsonschema.Schema{
		"step": textSchema(), "checkpoint": textSchema(), "message": textSchema()})
	at.DependentRequired = map[string][]string{"message": {"checkpoint"}}
	return anyOf(&jsonschema.Schema{Enum: []any{"end"}}, at)
}

func namesSchema() *jsonschema.Schema {
	return &jsonschema.Schema{Type: "array", Items: textSchema(), MinItems: jsonschema.Ptr(1), UniqueItems: true}
}

// schema returns the schema of `want` for this shape, excluding single bounds that every value
// satisfies.
func (s shape) schema() *jsonschema.Schema {
	integer := func(from, to *float64) *jsonschema.Schema {
		return &jsonschema.Schema{Type: "integer", Minimum: from, Maximum: to}
	}
	zero, one := jsonschema.Ptr(0.0), jsonschema.Ptr(1.0)
	value, low, high := integer(nil, nil), integer(nil, nil), integer(nil, nil)
	var not, atLeast *jsonschema.Schema // nil: the same as value and low
	switch s {
	case aBalance:
		names := namesSchema()
		account := object(nil, map[string]*jsonschema.Schema{
			"lost":       names,
			"duplicated": names,
			"doubled":    names,
			"phantom":    names,
			"dead":       names,
		})
		account.MinProperties = jsonschema.Ptr(1)
		account.Not = &jsonschema.Schema{Required: []string{"duplicated", "doubled"}}
		return anyOf(&jsonschema.Schema{Enum: []any{"exactly-once", "even"}}, account)
	case aList:
		value = &jsonschema.Schema{Type: "array", Items: scalarSchema()}
		return anyOf(value, object([]string{"not"}, map[string]*jsonschema.Schema{"not": value}))
	case aWord:
		value = scalarSchema()
	case aFigure:
		none := &jsonschema.Schema{Enum: []any{"none"}}
		value, not, atLeast = anyOf(value, none), anyOf(integer(zero, nil), none), integer(one, nil)
	case aCount:
		value, low, high = integer(zero, nil), integer(one, nil), integer(zero, nil)
	case anExit:
		value, low, high = integer(zero, jsonschema.Ptr(255.0)), integer(one, nil), integer(zero, jsonschema.Ptr(254.0))
	}
	atMost := *high
	atMost.ExclusiveMaximum = jsonschema.Ptr(float64(beyond))
	return anyOf(value,
		object([]string{"min", "max"}, map[string]*jsonschema.Schema{"min": low, "max": high}),
		object([]string{"min"}, map[string]*jsonschema.Schema{"min": cmp.Or(atLeast, low)}),
		object([]string{"max"}, map[string]*jsonschema.Schema{"max": &atMost}),
		object([]string{"not"}, map[string]*jsonschema.Schema{"not": cmp.Or(not, value)}))
}

func anyOf(list ...*jsonschema.Schema) *jsonschema.Schema { return &jsonschema.Schema{AnyOf: list} }

func object(required []string, properties map[string]*jsonschema.Schema) *jsonschema.Schema {
	return &jsonschema.Schema{
		Type:                 "object",
		Required:             required,
		Properties:           properties,
		AdditionalProperties: never(),
		PropertyOrder:        slices.Sorted(maps.Keys(properties)),
	}
}

func textSchema() *jsonschema.Schema {
	return &jsonschema.Schema{Type: "string", MinLength: jsonschema.Ptr(1)}
}

func scalarSchema() *jsonschema.Schema {
	return &jsonschema.Schema{Types: []string{"string", "number", "boolean"}, MinLength: jsonschema.Ptr(1)}
}

func lineKeySchema() *jsonschema.Schema {
	return &jsonschema.Schema{Enum: scenario.Enum(scenario.Keys())}
}

func never() *jsonschema.Schema { return &jsonschema.Schema{Not: &jsonschema.Schema{}} }
