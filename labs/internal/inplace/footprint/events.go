package footprint

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/internal/store"
)

// Event is the content of an event without its times, and with {n} in place of the message's number.
type Event map[Field]bool

// Field is a value of a JSON event with its path, or a word of any other event.
type Field struct{ Path, Value string }

var (
	textField = lazy.Regexp(`[^\s,;|=&<>"]+`)
	// binaryField matches only words, because any other bytes may be the slowly changing part of a time.
	binaryField = lazy.Regexp(`[A-Za-z_]{5,}`)
)

// EventOf takes the body of an event apart.
func EventOf(body []byte, number string) Event {
	e := Event{}
	var document any
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.UseNumber()
	if json.Valid(body) && decoder.Decode(&document) == nil {
		e.add("", document, number)
		return e
	}
	fields := textField()
	if !utf8.Valid(body) || bytes.ContainsFunc(body, func(r rune) bool { return r < ' ' && !strings.ContainsRune("\t\r\n", r) }) {
		fields = binaryField()
	}
	for _, word := range fields.FindAll(body, -1) {
		e.add("", string(word), number)
	}
	return e
}

func (e Event) add(path string, value any, number string) {
	switch v := value.(type) {
	case map[string]any:
		for name, field := range v {
			e.add(strings.TrimPrefix(path+"."+strings.ReplaceAll(name, number, labs.Placeholder), "."), field, number)
		}
	case []any:
		for _, element := range v {
			e.add(path, element, number)
		}
	case nil:
		e[Field{path, "null"}] = true
	default:
		if text := strings.ReplaceAll(fmt.Sprint(v), number, labs.Placeholder); !isTime(text) {
			e[Field{path, text}] = true
		}
	}
}

// lacks returns the fields of a model that an event does not have.
func (e Event) lacks(model Event) []Field {
	fields := slices.DeleteFunc(slices.Collect(maps.Keys(model)), func(f Field) bool { return e[f] })
	slices.SortFunc(fields, func(a, b Field) int { return cmp.Or(cmp.Compare(a.Path, b.Path), cmp.Compare(a.Value, b.Value)) })
	return fields
}

func closest(events []Event, model Event) Event {
	return slices.MinFunc(events, func(a, b Event) int { return len(a.lacks(model)) - len(b.lacks(model)) })
}

// Events holds the events about one message that have gone to one destination.
type Events []Event

// Stable returns what the events of all messages without a fault have in common. Each message must have an event.
func Stable(messages []Events) (models Events) {
	for _, first := range messages[0] {
		model := maps.Clone(first)
		for _, events := range messages[1:] {
			for _, varying := range closest(events, model).lacks(model) {
				delete(model, varying)
			}
		}
		models = append(models, model)
	}
	return models
}

// Differ says how a message's events differ from the stable content, or returns "". An event may repeat.
func (models Events) Differ(events Events, hide func(column, value string) string) string {
	for _, model := range models {
		if e := closest(events, model); len(e.lacks(model)) > 0 {
			return e.describe(e.lacks(model)[0], hide)
		}
	}
	for _, e := range events {
		model := slices.MinFunc(models, func(a, b Event) int { return len(e.lacks(a)) - len(e.lacks(b)) })
		if lacking := e.lacks(model); len(lacking) > 0 {
			return e.describe(lacking[0], hide)
		}
	}
	return ""
}

func (e Event) describe(usual Field, hide func(column, value string) string) string {
	shown := func(f Field) string { return store.Shortened(hide(f.Path, f.Value)) }
	if usual.Path == "" {
		return fmt.Sprintf("an event lacks the word %q", shown(usual))
	}
	for _, f := range (Event{}).lacks(e) {
		if f.Path == usual.Path {
			return fmt.Sprintf("an event's %s is %s, not %s", f.Path, shown(f), shown(usual))
		}
	}
	return "an event has no " + usual.Path
}
