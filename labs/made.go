package labs

import (
	"cmp"
	"encoding/base64"
	"maps"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/mqlab/mqlab/brokers"
)

// Placeholder is what a message that is made has in the place of its number.
const Placeholder = "{n}"

// maxMade bounds how many messages are made for a run.
const maxMade = 10_000

// numbered is the word around the number, by which people know the message.
var numbered = regexp.MustCompile(`[A-Za-z0-9_.:-]*\{n\}[A-Za-z0-9_.:-]*`)

// FreshNumber is a number that no earlier message had, and that a program which reads
// 32 bits can hold: 16 a second since 2026 last for four years.
func FreshNumber() int64 {
	return int64(time.Since(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)) / (time.Second / 16))
}

// made is the text that each message is made from: its body, or the command that
// sends it.
func (sc *Scenario) made() string {
	if sc.Base64 {
		body, _ := base64.StdEncoding.DecodeString(sc.Message) // Check reports the error
		return string(body)
	}
	return cmp.Or(sc.Message, sc.Send)
}

// Templates joins the texts that may carry a message's number: body or command, key and headers.
func (sc *Scenario) Templates() string {
	return strings.Join(append([]string{sc.made(), sc.Key}, sc.Headers...), " ")
}

// SetMessage sets the body of the messages. A binary body is encoded, because YAML holds only text.
func (sc *Scenario) SetMessage(body string) {
	sc.Message, sc.Base64 = body, !utf8.ValidString(body) || strings.ContainsRune(body, 0)
	if sc.Base64 {
		sc.Message = base64.StdEncoding.EncodeToString([]byte(body))
	}
}

func (sc *Scenario) count() int { return max(1, sc.Count) }

// Renumbered returns a copy of the lab whose messages have numbers that no other run with this
// state folder has. A lab with fixtures is returned as it is.
func (l *Lab) Renumbered(state string) (*Lab, error) {
	if l.Scenario.made() == "" {
		return l, nil
	}
	first, err := Reserve(state, FreshNumber(), int64(l.Scenario.count()))
	c := *l
	c.Fixtures = maps.Clone(l.Fixtures)
	c.Make(first)
	return &c, err
}

// Generate returns the message with a number, made from the scenario's template.
func (sc *Scenario) Generate(name string, number int64) Fixture {
	n := strconv.FormatInt(number, 10)
	own := func(text string) string { return strings.ReplaceAll(text, Placeholder, n) }
	id := own(numbered.FindString(sc.Templates()))
	f := Fixture{Name: name, Number: n, Body: []byte(own(sc.made())), Envelope: Envelope{MessageID: id, AggregateID: id},
		Key: own(sc.Key), Seed: own(sc.Seed), Headers: map[string]string{}}
	if e, err := ReadEnvelope(f.Body); err == nil && !sc.Foreign() { // mqlab's consumer logs the IDs in the body
		f.Envelope = e
	}
	for _, h := range sc.Headers {
		header, text, _ := strings.Cut(own(h), "=")
		f.Headers[header] = text
	}
	return f
}

// Message returns the fixture as a producer sends it.
func (f Fixture) Message() brokers.Message {
	e := f.Envelope
	return brokers.Message{ID: e.MessageID, Key: cmp.Or(f.Key, e.AggregateID), Type: e.EventType,
		CorrelationID: e.CorrelationID, TraceID: e.TraceID, Headers: f.Headers, Body: f.Body, Sequence: f.Sequence}
}

// Make makes the messages of a scenario that has a template for them. They are
// called 1, 2 and so on, and numbered from first.
func (l *Lab) Make(first int64) {
	sc := &l.Scenario
	if sc.made() == "" {
		return
	}
	l.First = first
	for i := range min(sc.count(), maxMade) {
		name := strconv.Itoa(i + 1)
		l.Fixtures[name] = sc.Generate(name, first+int64(i))
		if len(sc.Messages) < sc.count() {
			sc.Messages = append(sc.Messages, name)
		}
	}
}
