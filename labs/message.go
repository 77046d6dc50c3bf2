package labs

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
)

// Envelope is what every fixture carries around its payload. Unknown fields are
// ignored, as a consumer must.
type Envelope struct {
	MessageID     string  `json:"messageId"`
	EventType     string  `json:"eventType"`
	SchemaVersion int     `json:"schemaVersion"`
	AggregateID   string  `json:"aggregateId"`
	TraceID       string  `json:"traceId"`
	CorrelationID string  `json:"correlationId"`
	Payload       Payload `json:"payload"`
}

// Payload is the order that a message is about. Fields that a poison message
// lacks are nil.
type Payload struct {
	OrderID    *string  `json:"orderId"`
	CustomerID *string  `json:"customerId"`
	Amount     *float64 `json:"amount"`
	Currency   *string  `json:"currency"`
}

// Order is a payload that passed the business's rules.
type Order struct {
	ID, CustomerID, Currency string
	Cents                    int64
}

// ErrInvalidOrder says that the business refuses a payload; a second try will
// not change that.
var ErrInvalidOrder = errors.New("invalid order")

// ReadEnvelope parses a message body.
func ReadEnvelope(body []byte) (Envelope, error) {
	var e Envelope
	if err := json.Unmarshal(body, &e); err != nil {
		return e, fmt.Errorf("read envelope: %w", err)
	}
	if e.MessageID == "" || e.AggregateID == "" {
		return e, fmt.Errorf("read envelope: messageId and aggregateId must not be empty")
	}
	if len(e.MessageID) > maxID {
		return e, fmt.Errorf("read envelope: messageId has %d bytes, more than the %d that a broker can carry", len(e.MessageID), maxID)
	}
	return e, nil
}

// maxID bounds a messageId, in bytes: AMQP 0-9-1 has it in a short string.
const maxID = 255

// maxCents is what a float64 holds exactly.
const maxCents = 1 << 53

// Order checks the payload: every field there, amount not negative and in whole
// cents.
func (p Payload) Order() (Order, error) {
	if p.OrderID == nil || p.CustomerID == nil || p.Amount == nil || p.Currency == nil {
		return Order{}, fmt.Errorf("%w: a required field is missing", ErrInvalidOrder)
	}
	cents := math.Round(*p.Amount * 100)
	if *p.Amount < 0 || math.Abs(*p.Amount*100-cents) > 1e-6 || cents > maxCents {
		return Order{}, fmt.Errorf("%w: amount %v is not a number of cents", ErrInvalidOrder, *p.Amount)
	}
	return Order{ID: *p.OrderID, CustomerID: *p.CustomerID, Currency: *p.Currency, Cents: int64(cents)}, nil
}

// Pairs are the envelope's fields as every line about a message begins.
func (e Envelope) Pairs() []Pair {
	ps := []Pair{{"messageId", e.MessageID}, {"eventType", e.EventType}}
	if e.SchemaVersion > 0 {
		ps = append(ps, Pair{"schemaVersion", fmt.Sprint(e.SchemaVersion)})
	}
	return append(ps, Pair{"aggregateId", e.AggregateID}, Pair{"traceId", e.TraceID}, Pair{"correlationId", e.CorrelationID})
}

// Work names what a message asks for: its business key or, where several events
// of the lab are about one key, the fixture of its event. Two messages that
// differ in nothing but their ids are copies of one event. A message that is none
// of the lab's stands for its key, and so does each where the consumers find one
// row per key to work on.
func (l *Lab) Work(messageID, key string) string {
	for _, s := range l.Scenario.Steps {
		if s.Consumes() && Designs()[l.Scenario.ConsumerOf(s).Design].Seeded {
			return key
		}
	}
	event, name, several := "", "", false
	for _, f := range l.Fixtures {
		if f.Envelope.MessageID == messageID && f.Envelope.AggregateID == key {
			event = f.event()
		}
	}
	for _, fixture := range slices.Sorted(maps.Keys(l.Fixtures)) {
		switch f := l.Fixtures[fixture]; {
		case f.Envelope.AggregateID != key:
		case f.event() != event:
			several = true
		case name == "":
			name = fixture
		}
	}
	if !several || name == "" {
		return key
	}
	return name
}

// event is the message without its ids.
func (f Fixture) event() string {
	var e map[string]any
	if json.Unmarshal(f.Body, &e) != nil {
		return "" // refused when it was read
	}
	for _, id := range []string{"messageId", "traceId", "correlationId"} {
		delete(e, id)
	}
	b, _ := json.Marshal(e) // it came from JSON
	return string(b)
}
