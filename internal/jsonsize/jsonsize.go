// Package jsonsize keeps a damaged JSON file from filling the memory. The three bytes "{}," in a list
// can become a struct of a thousand bytes, so a limit on the size of the file is not enough.
package jsonsize

import (
	"encoding/json"
	"fmt"
	"reflect"
)

// A text may need spare bytes of memory, and factor times its own size.
const spare, factor = 64 << 20, 4

// Unmarshal is json.Unmarshal after Check.
func Unmarshal(text []byte, into any) error {
	if err := Check(text, into); err != nil {
		return err
	}
	return json.Unmarshal(text, into)
}

// Check returns an error if decoding the text would need memory out of all proportion to its size.
// It leaves the syntax to the decoder.
func Check(text []byte, into any) error {
	var sizes entrySizes
	sizes.measure(reflect.TypeOf(into), 0)
	if need := sizes.sum(text); need > spare+factor*len(text) {
		return fmt.Errorf("the file is damaged: it has so many nearly empty entries that it would need %d MB of memory", need>>20)
	}
	return nil
}

// entrySizes holds the size of the largest list entry at each depth of nesting.
type entrySizes [16]int

func (s *entrySizes) measure(t reflect.Type, depth int) {
	switch kind := t.Kind(); {
	case depth >= len(s):
	case kind == reflect.Pointer:
		s.measure(t.Elem(), depth)
	case kind == reflect.Map:
		s.measure(t.Elem(), depth+1)
	case kind == reflect.Slice:
		entry := t.Elem()
		if entry.Kind() == reflect.Pointer {
			entry = entry.Elem()
		}
		s[depth] = max(s[depth], int(entry.Size()))
		s.measure(entry, depth+1)
	case kind == reflect.Struct:
		for _, field := range reflect.VisibleFields(t) {
			if field.IsExported() {
				s.measure(field.Type, depth+1)
			}
		}
	}
}

// sum estimates the memory for the list entries of a text.
func (s *entrySizes) sum(text []byte) (total int) {
	var open []byte // the brackets around text[i]
	for i, quoted := 0, false; i < len(text); i++ {
		switch c, depth := text[i], len(open)-1; {
		case c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '[', c == '{':
			open = append(open, c)
		case depth < 0:
		case c == ']', c == '}':
			open = open[:depth]
		case c == ',' && depth < len(s) && open[depth] == '[':
			total += s[depth]
		}
	}
	return total
}
