package scenario

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
)

// Envelope is the JSON structure of every fixture. Unknown fields are ignored, as any consumer
// should ignore them.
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

// Order is a validated payload.
type Order struct {
	ID, CustomerID, Currency string
	Cents                    int64
}

// ErrInvalidOrder means that a payload breaks the business rules. A retry cannot succeed.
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

// maxID limits a messageId, in bytes, to the size of an AMQP 0-9-1 short string.
const maxID = 255

// maxCents is the limit up to which a float64 represents every integer exactly.
const maxCents = 1 << 53

// Order validates the payload. All fields are required, and the amount must be a non-negative,
// whole number of cents.
func (p Payload) Order() (Order, error) {
	if i := slices.Index([]bool{p.OrderID == nil, p.CustomerID == nil, p.Amount == nil, p.Currency == nil}, true); i >= 0 {
		return Order{}, fmt.Errorf("%w: a required field is missing: payload.%s", ErrInvalidOrder, []string{"orderId", "customerId", "amount", "currency"}[i])
	}
	cents := math.Round(*p.Amount * 100)
	badAmount := *p.Amount < 0 || math.Abs(*p.Amount*100-cents) > 1e-6 || cents > maxCents
	if badAmount {
		return Order{}, fmt.Errorf("%w: amount %v is not a number of cents", ErrInvalidOrder, *p.Amount)
	}
	return Order{ID: *p.OrderID, CustomerID: *p.CustomerID, Currency: *p.Currency, Cents: int64(cents)}, nil
}

// Pairs returns the envelope fields that start every log line about the message.
func (e Envelope) Pairs() []Pair {
	ps := []Pair{{"messageId", e.MessageID}, {"eventType", e.EventType}}
	if e.SchemaVersion > 0 {
		ps = append(ps, Pair{"schemaVersion", fmt.Sprint(e.SchemaVersion)})
	}
	return append(ps, Pair{"aggregateId", e.AggregateID}, Pair{"traceId", e.TraceID}, Pair{"correlationId", e.CorrelationID})
}

// Work returns the name of the unit of work that a message requests. The name is normally the
// business key. If the lab has several events for that key, the name is the event's fixture name.
// Messages that differ only in their IDs are copies of the same event. Unknown messages always map
// to their key, as do all messages if the design updates a seeded row per key.
func (l *Lab) Work(messageID, key string) string {
	if l.First != 0 && l.Fixtures["1"].Envelope.AggregateID != l.Fixtures["2"].Envelope.AggregateID {
		return key // every generated message has its own key; the search below is too slow for thousands
	}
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

// event returns the message body without its IDs.
func (f Fixture) event() string {
	var e map[string]any
	if json.Unmarshal(f.Body, &e) != nil {
		return "" // loading the fixture reports this error
	}
	for _, id := range []string{"messageId", "traceId", "correlationId"} {
		delete(e, id)
	}
	b, _ := json.Marshal(e) // decoded JSON always encodes
	return string(b)
}
