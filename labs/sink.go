package labs

import "slices"

// Sink is the service that effects go to. The runner serves it and writes its log; no
// step can have its name.
const Sink = "sink"

// EnvSink is the variable that holds the sink's address.
const EnvSink = "MQLAB_SINK_URL"

// Effect is what a consumer asks the sink for: one for each piece of work.
type Effect struct {
	MessageID   string `json:"messageId"`
	AggregateID string `json:"aggregateId"`
}

// SinkPlan is how the sink behaves.
type SinkPlan struct {
	Idempotent bool   `json:"idempotent,omitempty" jsonschema:"it does nothing a second time under an idempotency key that it knows; default: it does what it is asked"`
	Answer     string `json:"answer,omitempty" jsonschema:"what goes wrong: refuse (it does nothing), late (done, and its client has given up), cut (done, and the answer breaks off)"`
	Message    string `json:"message,omitempty" jsonschema:"a fixture's name; default: whichever comes"`
	Times      int    `json:"times,omitempty" jsonschema:"how often that goes wrong, beginning with the first request; default 1"`
}

// The ways in which the sink's answer goes wrong.
const (
	AnswerRefuse = "refuse"
	AnswerLate   = "late"
	AnswerCut    = "cut"
)

// SinkAnswers lists them.
func SinkAnswers() []string { return []string{AnswerRefuse, AnswerLate, AnswerCut} }

// Affects reports whether any consumer does something outside its database.
func (sc *Scenario) Affects() bool {
	return slices.ContainsFunc(sc.Steps, func(s Step) bool {
		return s.RoleName() == RoleConsumer && Designs()[sc.ConsumerOf(s).Design].Affects()
	})
}
