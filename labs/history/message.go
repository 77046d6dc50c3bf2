package history

// Message is a message of the test, as the proxy has seen it.
type Message struct {
	Number     string `json:"number"`
	ID         string `json:"id"`
	Trial      int    `json:"trial"`
	Owed       int    `json:"owed,omitempty"` // copies that are in the queue or in the program's hands
	Deliveries int    `json:"deliveries,omitempty"`
	// Redelivered is set if the message was delivered both before and after its fault.
	Redelivered bool   `json:"redelivered,omitempty"`
	Ending      Ending `json:"ending,omitempty"`
	// Overshot is set if a commit beyond the delivered messages has skipped the message.
	Overshot  bool          `json:"overshot,omitempty"`
	Published []Publication `json:"published,omitempty"` // without the copies that have come back
	Place     Place         `json:"place,omitzero"`
}

// Ending says how a message has left its source.
type Ending string

// The endings of a message.
const (
	Unsettled     Ending = ""
	Acked         Ending = "acked"
	AckedStopping Ending = "acked-stopping" // between SIGTERM and the program's end
	AutoAcked     Ending = "auto-acked"
	Rejected      Ending = "rejected"
	Dropped       Ending = "dropped"      // by the broker, from a queue
	Unsubscribed  Ending = "unsubscribed" // by the broker, from a subscription
	PassedOver    Ending = "passed-over"  // the program went on from a later offset
)

// Discarded reports whether the program or the broker has thrown the message out.
func (e Ending) Discarded() bool { return e == Rejected || e == Dropped || e == Unsubscribed }

// Place is a queue or topic in which a message waits that the program has rejected or published again.
type Place struct {
	Name    string `json:"name"`
	Returns bool   `json:"returns,omitempty"` // the message comes back by itself
}
