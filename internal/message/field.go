package message

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Field is a header or a property. Only AMQP has other types than text.
type Field struct {
	Name  string `json:"name" jsonschema:"the name"`
	Value string `json:"value,omitempty" jsonschema:"the value"`
	Type  string `json:"type,omitempty" jsonschema:"by default text; base64, bytes (in Base64), void, bool, int8, uint8, int16, int32, int64, float32, float64, time or json"`
}

// FieldOf returns the field for a value. Tables and arrays become JSON.
func FieldOf(name string, value any) Field {
	switch v := value.(type) {
	case nil:
		return Field{name, "", "void"}
	case string:
		if _, encoded := spell(v); encoded != "" {
			return Field{name, encoded, "base64"}
		}
		return Field{name, v, ""}
	case []byte:
		return Field{name, base64.StdEncoding.EncodeToString(v), "bytes"}
	case time.Time:
		return Field{name, v.UTC().Format(time.RFC3339), "time"}
	case bool, int8, uint8, int16, int32, int64, float32, float64:
		return Field{name, fmt.Sprint(v), fmt.Sprintf("%T", v)}
	}
	text, _ := json.Marshal(value) // Check reports the empty text
	return Field{name, string(text), "json"}
}

// Untyped returns the field for a header of Kafka, whose value may be nil.
func Untyped(name string, value []byte) Field {
	if value == nil {
		return FieldOf(name, nil)
	}
	return FieldOf(name, string(value))
}

// FieldsOf returns the fields for a map, in the order of their names.
func FieldsOf[V any](values map[string]V) (fields []Field) {
	for _, name := range slices.Sorted(maps.Keys(values)) {
		fields = append(fields, FieldOf(name, values[name]))
	}
	return fields
}

// Typed reverses FieldOf. A number inside JSON is a json.Number.
func (f Field) Typed() (any, error) {
	switch f.Type {
	case "", "text":
		return f.Value, nil
	case "base64":
		data, err := decode(f.Value)
		return string(data), err
	case "bytes":
		return decode(f.Value)
	case "time":
		return time.Parse(time.RFC3339, f.Value)
	}
	parse := map[string]func(string) (any, error){
		"void": func(string) (any, error) { return parseAs[any]("null") },
		"bool": parseAs[bool], "int8": parseAs[int8], "uint8": parseAs[uint8], "int16": parseAs[int16], "int32": parseAs[int32],
		"int64": parseAs[int64], "float32": parseAs[float32], "float64": parseAs[float64], "json": parseAs[any],
	}[f.Type]
	if parse == nil {
		return nil, fmt.Errorf("there is no type %.40q; use text, base64, bool, int64, float64 or json, for example", f.Type)
	}
	value, err := parse(f.Value)
	if err != nil {
		return nil, fmt.Errorf("%.40q is no %s", f.Value, f.Type)
	}
	return value, nil
}

func parseAs[T any](text string) (any, error) {
	var value T
	if !json.Valid([]byte(text)) {
		return nil, strconv.ErrSyntax
	}
	in := json.NewDecoder(strings.NewReader(text))
	in.UseNumber()
	err := in.Decode(&value)
	return value, err
}

// Bytes returns the value for a broker whose headers have no types.
func (f Field) Bytes() []byte {
	value, _ := f.Typed() // see Sample.Check
	switch v := value.(type) {
	case nil:
		return nil
	case string:
		return []byte(v)
	case []byte:
		return v
	}
	return []byte(f.Value)
}

// Texts returns the bytes of some fields by name.
func Texts(fields []Field) map[string]string {
	texts := map[string]string{}
	for _, f := range fields {
		texts[f.Name] = string(f.Bytes())
	}
	return texts
}

// propertyBits has the properties of AMQP, and the size of those that are numbers. It lacks user-id, which a broker
// accepts only from that user.
var propertyBits = map[string]int{
	"content-type": 0, "content-encoding": 0, "message-id": 0, "correlation-id": 0, "reply-to": 0, "type": 0, "app-id": 0,
	"delivery-mode": 2, "priority": 8, "expiration": 32, "timestamp": 63,
}

// IsProperty reports whether a sample keeps a property of AMQP.
func IsProperty(name string) bool {
	_, known := propertyBits[name]
	return known
}

// propertiesOf returns the properties of AMQP that are set.
func propertiesOf(values map[string]any) []Field {
	set := map[string]string{}
	for name, value := range values {
		name, text := strings.ReplaceAll(name, "_", "-"), fmt.Sprint(value)
		_, isText := value.(string)
		if unset := text == "" || text == "0" && !isText; !unset && IsProperty(name) {
			set[name] = text
		}
	}
	return FieldsOf(set)
}

func checkProperty(f Field) error {
	bits, known := propertyBits[f.Name]
	if !known {
		return errors.New("expected one of " + strings.Join(slices.Sorted(maps.Keys(propertyBits)), ", "))
	}
	if _, err := strconv.ParseUint(f.Value, 10, bits); bits > 0 && err != nil {
		return fmt.Errorf("expected a whole number below 2^%d, not %.40q", bits, f.Value)
	}
	_, err := f.Typed()
	return err
}
