package scenario

import "slices"

// Sink is the name of the service that receives side effects. The runner hosts the sink and writes
// its log, so no step may use this name.
const Sink = "sink"

// EnvSink is the variable that holds the sink's address.
const EnvSink = "MQLAB_SINK_URL"

// Effect is a consumer's request to the sink for a unit of work.
type Effect struct {
	MessageID   string `json:"messageId"`
	AggregateID string `json:"aggregateId"`
}

// SinkPlan configures the sink.
type SinkPlan struct {
	Idempotent bool   `json:"idempotent,omitempty" jsonschema:"the sink does not repeat an effect for a known idempotency key; default: every request has an effect"`
	Answer     string `json:"answer,omitempty" jsonschema:"the fault: refuse (no effect), late (the effect happens, but the client times out), cut (the effect happens, but the response breaks off)"`
	Message    string `json:"message,omitempty" jsonschema:"a fixture's name; default: any message"`
	Times      int    `json:"times,omitempty" jsonschema:"how many requests get the fault, starting with the first; default 1"`
}

// The faults of the sink.
const (
	AnswerRefuse = "refuse"
	AnswerLate   = "late"
	AnswerCut    = "cut"
)

// SinkAnswers lists the faults of the sink.
func SinkAnswers() []string { return []string{AnswerRefuse, AnswerLate, AnswerCut} }

// Affects reports whether any consumer calls the sink.
func (sc *Scenario) Affects() bool {
	return slices.ContainsFunc(sc.Steps, func(s Step) bool {
		return s.RoleName() == RoleConsumer && Designs()[sc.ConsumerOf(s).Design].Affects()
	})
}
