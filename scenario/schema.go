package scenario

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/google/jsonschema-go/jsonschema"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/scenario/source"
)

// Schema returns the JSON Schema of a scenario, derived from Scenario and the drivers' keys.
func Schema(drivers ...brokers.Driver) ([]byte, error) {
	text := &jsonschema.Schema{Type: "string"}
	s, err := jsonschema.For[Scenario](&jsonschema.ForOptions{TypeSchemas: map[reflect.Type]*jsonschema.Schema{
		reflect.TypeFor[source.Duration](): {Type: "string", Pattern: durationPattern},
		reflect.TypeFor[source.Names]():    {OneOf: []*jsonschema.Schema{text, {Type: "array", Items: text}}},
	}})
	if err != nil {
		return nil, fmt.Errorf("derive the schema of a scenario: %w", err)
	}
	enumerate(s)
	s.Properties["test"].Properties["sandbox"].Deprecated = true
	withRequest := map[string]*jsonschema.Schema{"test": {Required: []string{"request"}}}
	s.If = &jsonschema.Schema{Required: []string{"test"}, Properties: withRequest}
	s.Else = &jsonschema.Schema{Required: []string{"destination"}}
	addNameKeys(s.Properties["destination"])
	for _, d := range drivers {
		addDriverKeys(s, d)
	}
	return json.MarshalIndent(s, "", "  ")
}

// addNameKeys adds the key name to the destination and to its parts.
func addNameKeys(destination *jsonschema.Schema) {
	for _, s := range []*jsonschema.Schema{destination, destination.Properties["retry"], destination.Properties["dlq"]} {
		s.Properties[nameKey] = &jsonschema.Schema{Type: "string",
			Description: "instead of queue or topic, on any broker; dots become dashes on RocketMQ and Pulsar, unless the lab runs a command"}
		s.PropertyOrder = slices.Insert(s.PropertyOrder, 0, nameKey)
	}
}

// addDriverKeys adds a broker's keys to the scenario and to its steps.
func addDriverKeys(s *jsonschema.Schema, d brokers.Driver) {
	for _, k := range d.Keys() {
		parts := strings.Split(k.Name, ".")
		name := parts[len(parts)-1]
		for _, in := range []*jsonschema.Schema{s, s.Properties["steps"].Items} {
			for _, of := range parts[:len(parts)-1] {
				if in != nil {
					in = in.Properties[of]
				}
			}
			if in == nil {
				continue
			}
			if in.Properties[name] == nil {
				in.Properties[name] = &jsonschema.Schema{Description: k.Doc, Type: "string"}
				in.PropertyOrder = append(in.PropertyOrder, name)
			}
			p := in.Properties[name]
			if k.Default != "" {
				p.Description = fmt.Sprintf("%s (%s); default: %s", k.Doc, d.Name(), k.Default)
			}
			switch k.Kind {
			case brokers.Word:
				p.Enum = Enum(k.Words)
			case brokers.Number:
				p.Type = "integer"
				p.Minimum = jsonschema.Ptr(float64(k.Min))
				p.Maximum = jsonschema.Ptr(float64(k.Max))
			case brokers.Truth:
				p.Type = "boolean"
			case brokers.Length:
				p.Pattern = durationPattern
			}
		}
	}
}

const durationPattern = `^([0-9]+(\.[0-9]+)?(ns|us|µs|ms|s|m|h))+$`

// enumerate adds the enums and limits that the checker enforces.
func enumerate(s *jsonschema.Schema) {
	checkpoints := Enum(append(texts(gate.Checkpoints()), "before-offset-commit"))
	s.Properties["requires"].Items.Enum = Enum(brokers.Capabilities())
	s.Properties["sink"].Properties["answer"].Enum = Enum(SinkAnswers())
	s.Properties["business-key"].Enum = Enum([]string{UniqueKey})
	s.Properties["database"].Enum = Enum([]string{SQLite, Postgres})
	steps := s.Properties["steps"]
	steps.MinItems, steps.MaxItems = jsonschema.Ptr(1), jsonschema.Ptr(maxSteps)
	step := steps.Items
	for _, c := range []*jsonschema.Schema{s.Properties["consumer"], step.Properties["consumer"]} {
		c.Properties["design"].Enum = Enum(DesignNames())
		c.Properties["key"].Enum = Enum([]string{"messageId", "aggregateId"})
		c.Properties["on-error"].Enum = Enum([]string{KeepMarker, DeleteMarker})
		named(c.Properties["store"])
		named(c.Properties["name"])
	}
	for _, p := range []*jsonschema.Schema{s.Properties["producer"], step.Properties["producer"]} {
		p.Properties["design"].Enum = Enum(ProducerNames())
		p.Properties["relay-id"].Enum = Enum([]string{StoredID, FreshID})
		named(p.Properties["store"])
	}
	named(step.Properties["name"])
	step.Properties["role"].Enum = Enum(Roles())
	step.Properties["inspect"].Pattern = `^(broker|sent)$|^(exec:|https?://)|: ` // see probeForms
	step.Properties["broker"].Enum = Enum(actNames())
	step.Properties["until"].Properties["received"].Minimum = jsonschema.Ptr(1.0)
	condition(step.Properties["after"], checkpoints)
	for _, kind := range []string{KindHalt, KindHold, KindFreeze, KindFail} {
		fault := step.Properties[kind].Properties
		fault["at"].Enum = checkpoints
		fault["arrival"].Minimum = jsonschema.Ptr(0.0)
		for _, name := range []string{"until", "when"} {
			if c := fault[name]; c != nil {
				condition(c, checkpoints)
			}
		}
	}
	step.Properties[KindHalt].Properties["how"].Enum = Enum([]string{HowExit, HowKill, HowTerm, HowTermKill, HowCut})
	either(step.Properties[KindHalt], "at", "before")
	either(s, "steps", "test")
	how := s.Properties["test"].Properties["faults"].Items.Properties["halt"].Properties["how"]
	how.Enum, how.Description = Enum(strikeNames()), strikeHelp()
	step.Properties[KindFail].Properties["times"].Minimum = jsonschema.Ptr(0.0)
}

// either requires exactly one of two keys.
func either(s *jsonschema.Schema, a, b string) {
	s.Required = slices.DeleteFunc(s.Required, func(key string) bool { return key == a })
	s.OneOf = []*jsonschema.Schema{{Required: []string{a}}, {Required: []string{b}}}
}

func condition(c *jsonschema.Schema, checkpoints []any) {
	c.Properties["checkpoint"].Enum = checkpoints
	c.Properties["status"].Enum = Enum(StatusNames())
	c.Properties["count"].Minimum = jsonschema.Ptr(0.0)
	exit := c.Properties["exit"]
	exit.Type, exit.Types = "", []string{"integer", "string"} // a code needs no quotes
	exit.Pattern = `^(any|[+-]?[0-9]+)$`
}

func named(s *jsonschema.Schema) { s.Pattern, s.MaxLength = kebab.String(), jsonschema.Ptr(maxName) }

// Enum converts strings to a schema enum.
func Enum[T ~string](list []T) []any {
	var out []any
	for _, w := range list {
		out = append(out, string(w))
	}
	return out
}
