package samples

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/internal/textfile"
)

// parseJSON reads the output of other tools: an object on each line, or arrays of objects.
func parseJSON(text textfile.File) (f File, _ error) {
	values, err := text.Values()
	if len(values) == 1 && values[0].Get("messages").Is('[') {
		return parseYAML(text)
	}
	var items []textfile.Value
	for _, v := range values {
		if v.Is('[') {
			items = append(items, v.Children()...)
		} else {
			items = append(items, v)
		}
	}
	for _, v := range items[:min(len(items), MostMessages+1)] {
		s, err := sampleOf(v)
		if err != nil {
			return f, err
		}
		if _, err := s.Check(); err != nil {
			return f, v.Errorf("%w", err)
		}
		f.Messages = append(f.Messages, s)
	}
	return f, err
}

func sampleOf(v textfile.Value) (message.Sample, error) {
	switch {
	case v.Get("payload").Raw == nil:
	case v.Get("payload_encoding").Raw != nil:
		return ofManagement(v)
	case v.Get("topic").Raw != nil:
		return ofKcat(v)
	}
	return message.Sample{}, v.Errorf(`expected a message of kcat -J, with "topic" and "payload", or of RabbitMQ's "Get messages", ` +
		`with "payload" and "payload_encoding"; if the file is a bare body, pass it as --message @FILE`)
}

// ofManagement reads an item of POST /api/queues/VHOST/QUEUE/get.
func ofManagement(v textfile.Value) (s message.Sample, err error) {
	var route message.Route
	var size int
	var properties map[string]any
	body, err := bytesOf(v.Get("payload"))
	err = cmp.Or(err, v.Get("exchange").Into(&route.Exchange, "a string"), v.Get("routing_key").Into(&route.RoutingKey, "a string"),
		v.Get("payload_bytes").Into(&size, "a number"))
	if p := v.Get("properties"); !p.Is('[') { // older versions write an empty object as a list
		err = cmp.Or(err, p.Into(&properties, "an object"))
	}
	if err != nil {
		return s, err
	}
	switch encoding := v.Get("payload_encoding"); string(encoding.Raw) {
	case `"string"`:
	case `"base64"`:
		if body, err = base64.StdEncoding.AppendDecode(nil, body); err != nil {
			return s, v.Get("payload").Errorf("%w", err)
		}
	default:
		return s, encoding.Errorf(`"payload_encoding" must be "string" or "base64"`)
	}
	if len(body) < size {
		return s, v.Get("payload").Errorf(`the payload has only %d of its %d bytes; get it without "truncate", `+
			`or remove "payload_bytes" after an edit`, len(body), size)
	}
	restoreBytes(properties)
	headers, _ := properties["headers"].(map[string]any)
	return message.Routed(route, properties, headers, body), nil
}

// restoreBytes decodes the texts in which the management API spells out binary properties and headers.
func restoreBytes(fields map[string]any) {
	for name, value := range fields {
		switch value := value.(type) {
		case map[string]any:
			restoreBytes(value)
		case string:
			encoded, isBinary := strings.CutPrefix(value, "Not UTF-8, base64 is: ")
			if data, err := base64.StdEncoding.DecodeString(encoded); isBinary && err == nil {
				fields[name] = string(data)
			}
		}
	}
}

func ofKcat(v textfile.Value) (s message.Sample, _ error) {
	for _, decoded := range []string{"key_schema_id", "value_schema_id"} {
		if v.Get(decoded).Raw != nil {
			return s, v.Errorf("kcat has decoded the message; run it without -s")
		}
	}
	for _, part := range []string{"key", "payload"} {
		if failure := v.Get(part + "_error"); failure.Raw != nil {
			return s, failure.Errorf("kcat could not decode the %s, and has left it out; run it without -s", part)
		}
	}
	key, keyErr := bytesOf(v.Get("key"))
	body, err := bytesOf(v.Get("payload"))
	s = message.New("", key, body)
	s.Tombstone = body == nil
	err = cmp.Or(keyErr, err, v.Get("topic").Into(&s.To, "a string"))
	headers, headerErr := kcatHeaders(v.Get("headers"))
	for _, h := range headers {
		value, wrong := bytesOf(h)
		s.Headers, err = append(s.Headers, message.Untyped(h.Key, value)), cmp.Or(err, wrong)
	}
	return s, cmp.Or(err, headerErr)
}

// kcatHeaders reads an object, or a list of names and values in turn.
func kcatHeaders(v textfile.Value) (headers []textfile.Value, _ error) {
	if !v.Is('[') {
		return v.Children(), v.Into(new(map[string]any), "a list")
	}
	for pair := range slices.Chunk(v.Children(), 2) {
		if len(pair) < 2 || pair[0].Into(&pair[1].Key, "") != nil {
			return nil, pair[0].Errorf("expected the name of a header, and then its value")
		}
		headers = append(headers, pair[1])
	}
	return headers, nil
}

// bytesOf returns the bytes of a string, or nil for null. kcat writes binary data as it is, and a JSON decoder would
// replace the bytes that are no UTF-8.
func bytesOf(v textfile.Value) ([]byte, error) {
	if !v.Is('"') {
		return nil, v.Into(new(string), "a string with the message's own bytes")
	}
	data, rest := []byte{}, v.Raw[1:len(v.Raw)-1]
	for len(rest) > 0 {
		var text string
		valid := validPrefix(rest)
		_ = json.Unmarshal(slices.Concat([]byte{'"'}, rest[:valid], []byte{'"'}), &text) // no escape has an invalid byte
		end := min(valid+1, len(rest))
		data, rest = append(append(data, text...), rest[valid:end]...), rest[end:]
	}
	isBinary := bytes.ContainsFunc(data, func(r rune) bool { return r < '\t' })
	if isBinary && utf8.Valid(data) && bytes.ContainsRune(data, utf8.RuneError) {
		return nil, v.Errorf("an editor or a tool such as jq has replaced binary bytes; use the unchanged output, or mqlab record")
	}
	return data, nil
}

func validPrefix(data []byte) (n int) {
	for n < len(data) {
		r, size := utf8.DecodeRune(data[n:])
		if r == utf8.RuneError && size == 1 {
			break
		}
		n += size
	}
	return n
}
