package source

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Encode writes a struct as YAML that Decode reads back. Fields with zero values are left out.
func Encode(v any) string { return block(reflect.ValueOf(v), "") }

// Flow writes a value as a single line of YAML.
func Flow(v any) string { return flow(reflect.ValueOf(v)) }

// member is a key with its value.
type member struct {
	key   string
	value reflect.Value
}

func members(v reflect.Value) (all []member) {
	for i := range v.NumField() {
		switch field, value := v.Type().Field(i), v.Field(i); {
		case value.IsZero():
		case value.Kind() == reflect.Map: // broker-specific keys
			keys := value.MapKeys()
			slices.SortFunc(keys, func(a, b reflect.Value) int {
				return strings.Compare(a.String(), b.String())
			})
			for _, key := range keys {
				all = append(all, member{key.String(), value.MapIndex(key)})
			}
		case field.Anonymous:
			all = append(all, members(value)...)
		case jsonName(field) != "-":
			all = append(all, member{jsonName(field), value})
		}
	}
	return all
}

// block writes a line for each key, and for each mapping in a list.
func block(v reflect.Value, indent string) string {
	var b strings.Builder
	for _, m := range members(v) {
		b.WriteString(indent + m.key + ":")
		listOfMappings := m.value.Kind() == reflect.Slice && m.value.Len() > 0 && m.value.Index(0).Kind() == reflect.Struct
		switch {
		case m.value.Kind() == reflect.Pointer:
			b.WriteString("\n" + block(m.value.Elem(), indent+"  "))
		case listOfMappings:
			for _, item := range m.value.Seq2() {
				b.WriteString("\n" + indent + "  - " + flow(item))
			}
			b.WriteString("\n")
		default:
			b.WriteString(" " + flow(m.value) + "\n")
		}
	}
	return b.String()
}

// flow formats a value in YAML flow style.
func flow(v reflect.Value) string {
	var parts []string
	switch v = reflect.Indirect(v); v.Kind() {
	case reflect.Struct:
		for _, m := range members(v) {
			parts = append(parts, m.key+": "+flow(m.value))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	case reflect.Slice:
		for _, item := range v.Seq2() {
			parts = append(parts, flow(item))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case reflect.String:
		return scalar(v.String())
	}
	if d, ok := v.Interface().(Duration); ok {
		return d.Std().String()
	}
	return fmt.Sprint(v.Interface())
}

var (
	bareWord = regexp.MustCompile(`^[A-Za-z][\w./-]*$`)
	keyword  = regexp.MustCompile(`(?i)^(true|false|null|y|n|yes|no|on|off)$`)
)

func scalar(text string) string {
	switch {
	case bareWord.MatchString(text) && !keyword.MatchString(text):
		return text
	case strings.ContainsFunc(text, func(r rune) bool { return !strconv.IsPrint(r) || r == '\uFFFD' }):
		return strconv.Quote(text) // YAML supports all of Go's escapes
	}
	return "'" + strings.ReplaceAll(text, "'", "''") + "'"
}
