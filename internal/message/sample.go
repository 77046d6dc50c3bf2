package message

import (
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Sample is a real message, in the form that a file holds.
type Sample struct {
	To         string `json:"to,omitempty" jsonschema:"the topic, or the queue of a message without an exchange"`
	Route      `json:",inline"`
	Key        string  `json:"key,omitempty" jsonschema:"the key"`
	KeyBase64  string  `json:"key-base64,omitempty" jsonschema:"instead of key: a binary key"`
	Properties []Field `json:"properties,omitempty" jsonschema:"the properties of AMQP, such as content-type"`
	Headers    []Field `json:"headers,omitempty" jsonschema:"the headers, or the properties in RocketMQ and Pulsar"`
	Body       string  `json:"body,omitempty" jsonschema:"the body"`
	BodyBase64 string  `json:"body-base64,omitempty" jsonschema:"instead of body: a binary body"`
	Tombstone  bool    `json:"tombstone,omitempty" jsonschema:"the record of Kafka has no body, not even an empty one"`
	Position   int     `json:"position,omitempty" jsonschema:"its place among the messages that its producer sends on this way, from 1"`
}

// New returns a sample without headers.
func New(to string, key, body []byte) Sample {
	s := Sample{To: to}
	s.Key, s.KeyBase64 = spell(string(key))
	s.Body, s.BodyBase64 = spell(string(body))
	return s
}

// AfterDelay returns the sample as a delay queue passes it on. RabbitMQ then removes its expiration.
func (s Sample) AfterDelay() Sample {
	s.Properties = slices.DeleteFunc(slices.Clone(s.Properties), func(f Field) bool { return f.Name == "expiration" })
	return s
}

// Routed returns the sample of an AMQP message.
func Routed(r Route, properties, headers map[string]any, body []byte) Sample {
	s := New("", nil, body)
	s.Route, s.Properties, s.Headers = r, propertiesOf(properties), FieldsOf(headers)
	if r.Exchange == "" {
		s.To, s.Route = r.RoutingKey, Route{Exchange: DefaultExchange}
	}
	return s
}

// spell returns data as text if an editor and a lab leave it alone, and otherwise in Base64.
func spell(data string) (text, encoded string) {
	isBinary := func(r rune) bool {
		return r == utf8.RuneError || unicode.IsControl(r) && !strings.ContainsRune("\t\r\n", r)
	}
	if strings.ContainsFunc(data, isBinary) || strings.Contains(data, "${env.") {
		return "", base64.StdEncoding.EncodeToString([]byte(data))
	}
	return data, ""
}

// decode reads Base64 that may be wrapped or unpadded.
func decode(encoded string) ([]byte, error) {
	return base64.RawStdEncoding.DecodeString(strings.TrimRight(strings.Join(strings.Fields(encoded), ""), "="))
}

// RawKey returns the bytes of the key.
func (s *Sample) RawKey() string {
	key, _ := decode(s.KeyBase64) // see Check
	return s.Key + string(key)
}

// RawBody returns the bytes of the body, or nil for a tombstone.
func (s *Sample) RawBody() []byte {
	if s.Tombstone {
		return nil
	}
	body, _ := decode(s.BodyBase64) // see Check
	return append(body, s.Body...)
}

// Check returns the first mistake, and its place as in headers[2].
func (s *Sample) Check() (place string, _ error) {
	for _, part := range []struct{ name, text, encoded string }{{"key", s.Key, s.KeyBase64}, {"body", s.Body, s.BodyBase64}} {
		place = part.name + "-base64"
		if part.text != "" && part.encoded != "" {
			return place, fmt.Errorf("%s cannot be combined with %s", place, part.name)
		}
		if _, err := decode(part.encoded); err != nil {
			return place, fmt.Errorf("%s: %w", place, err)
		}
	}
	if s.Tombstone && s.Body+s.BodyBase64 != "" {
		return "tombstone", errors.New("a tombstone has no body")
	}
	for i, f := range s.Headers {
		if _, err := f.Typed(); err != nil {
			return fmt.Sprintf("headers[%d]", i), fmt.Errorf("header %.80q: %w", f.Name, err)
		}
	}
	for i, f := range s.Properties {
		if err := checkProperty(f); err != nil {
			return fmt.Sprintf("properties[%d]", i), fmt.Errorf("property %.80q: %w", f.Name, err)
		}
	}
	return "", nil
}
