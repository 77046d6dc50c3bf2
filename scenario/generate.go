package scenario

import (
	"cmp"
	"encoding/base64"
	"maps"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/mqlab/mqlab/brokers"
)

// Placeholder is replaced by a unique number in each generated message.
const Placeholder = "{n}"

// maxGenerated limits the number of generated messages in a run.
const maxGenerated = 10_000

// numbered matches the word that contains the placeholder. That word identifies the message in
// reports.
var numbered = regexp.MustCompile(`[A-Za-z0-9_.:-]*\{(n|uuid)\}[A-Za-z0-9_.:-]*`)

// template returns the body of generated messages, or else the command or the request that sends them.
func (sc *Scenario) template() string {
	if sc.Base64 {
		body, _ := base64.StdEncoding.DecodeString(sc.Message) // Check reports the error
		return string(body)
	}
	return cmp.Or(sc.Message, sc.Send, sc.Request())
}

// Templates joins the texts that may carry a message's number: body, command, request, key and headers.
func (sc *Scenario) Templates() string {
	return strings.Join(append([]string{sc.template(), sc.Request(), sc.Key}, sc.Headers...), " ")
}

// Supply returns how many different messages a test has, or 0 if it can make any number.
func (sc *Scenario) Supply() int {
	if sc.Test == nil || sc.Send != "" || HasPlaceholder(sc.Templates()) {
		return 0
	}
	return max(1, len(sc.Test.Samples))
}

// SetMessage sets the body of the messages. A binary body is encoded, because YAML holds only text.
func (sc *Scenario) SetMessage(body string) {
	sc.Message = body
	sc.Base64 = !utf8.ValidString(body) || strings.ContainsRune(body, 0)
	if sc.Base64 {
		sc.Message = base64.StdEncoding.EncodeToString([]byte(body))
	}
}

func (sc *Scenario) count() int { return max(1, sc.Count) }

// Renumbered returns a copy of the lab whose message numbers are unique among the runs that share
// the state folder. A lab with fixtures is returned unchanged.
func (l *Lab) Renumbered(state string) (*Lab, error) {
	if l.Scenario.template() == "" {
		return l, nil
	}
	first, err := Reserve(state, FreshNumber(), int64(l.Scenario.count()))
	c := *l
	c.Fixtures = maps.Clone(l.Fixtures)
	c.Make(first)
	return &c, err
}

// Generate fills in the scenario's template with a number.
func (sc *Scenario) Generate(name string, number int64) Fixture {
	n := strconv.FormatInt(number, 10)
	own := func(text string) string { return fill(text, n) }
	id := own(strings.TrimLeft(numbered.FindString(sc.Templates()), ":")) // as in {"id":{n}}
	if id == "" {
		id = "message-" + n
	}
	f := Fixture{
		Name:     name,
		Number:   n,
		Body:     []byte(own(sc.template())),
		Envelope: Envelope{MessageID: id, AggregateID: id},
		Key:      own(sc.Key),
		Seed:     own(sc.Seed),
		Headers:  map[string]string{},
		Request:  own(sc.Request()),
	}
	if sc.Test != nil {
		f.Route = sc.Test.Route
		f.Route.RoutingKey = own(f.Route.RoutingKey)
	}
	if f.Request != "" && sc.Message == "" {
		f.Body = nil
	}
	if !sc.Foreign() { // mqlab's consumer logs the IDs in the body
		if e, err := ReadEnvelope(f.Body); err == nil {
			f.Envelope = e
		}
	}
	for _, h := range sc.Headers {
		header, text, _ := strings.Cut(own(h), "=")
		f.Headers[header] = text
	}
	return f
}

// Message converts the fixture to an outgoing message.
func (f Fixture) Message() brokers.Message {
	e := f.Envelope
	return brokers.Message{
		ID:            e.MessageID,
		Key:           cmp.Or(f.Key, e.AggregateID),
		Type:          e.EventType,
		CorrelationID: e.CorrelationID,
		TraceID:       e.TraceID,
		Headers:       f.Headers,
		Body:          f.Body,
		Sequence:      f.Sequence,
		Route:         f.Route,
		Sample:        f.Sample,
	}
}

var (
	idHeader = regexp.MustCompile(`(?i)^(x[-_]?)?((message|msg|ce)[-_]?)?id$`)
	uuid     = regexp.MustCompile(`(?i)^[0-9a-f]{8}-[0-9a-f]{4}-`)
)

// AsNewAttempt returns the message as a producer sends it that makes a new ID for each attempt.
func (f Fixture) AsNewAttempt() Fixture {
	f.Envelope.MessageID, f.Headers = otherID(f.Envelope.MessageID), maps.Clone(f.Headers)
	for name, text := range f.Headers {
		if idHeader.MatchString(name) {
			f.Headers[name] = otherID(text)
		}
	}
	return f
}

// otherID keeps the form of a UUID or a number, because a database may insist on that form.
func otherID(id string) string {
	_, err := strconv.ParseUint(id, 10, 64)
	switch {
	case err == nil:
		return "1" + id
	case !uuid.MatchString(id):
		return id + "-again"
	case id[0] == '0':
		return "f" + id[1:]
	}
	return "0" + id[1:]
}

// Make generates the messages of a scenario that has a template. The messages are named 1, 2 and
// so on, and numbered from first.
func (l *Lab) Make(first int64) {
	sc := &l.Scenario
	if sc.template() == "" {
		return
	}
	l.First = first
	for i := range min(sc.count(), maxGenerated) {
		name := strconv.Itoa(i + 1)
		l.Fixtures[name] = sc.Generate(name, first+int64(i))
		if len(sc.Messages) < sc.count() {
			sc.Messages = append(sc.Messages, name)
		}
	}
}
