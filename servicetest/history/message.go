package history

// ManyAttempts exceeds the usual limits of attempts, such as the 20 of a quorum queue.
const ManyAttempts = 25

// Message is a message of the test, as the proxy has seen it.
type Message struct {
	Number     string `json:"number"`
	ID         string `json:"id"`
	Trial      int    `json:"trial"`
	Owed       int    `json:"owed,omitempty"` // copies that are in the queue or in the program's hands
	Deliveries int    `json:"deliveries,omitempty"`
	// Guessed counts the deliveries of unknown jobs that were attributed to this message. They may come from a scheduler.
	Guessed int `json:"guessed,omitempty"`
	// Returns is the longest series of deliveries that the broker has marked as redelivered.
	Returns int `json:"returns,omitempty"`
	// Redelivered is set if the message was delivered both before and after its fault began.
	Redelivered bool   `json:"redelivered,omitempty"`
	Ending      Ending `json:"ending,omitempty"`
	// LeftBehind is set if a transaction has committed the message's event, and no offset of its partition.
	LeftBehind bool `json:"leftBehind,omitempty"`
	// Overshot is set if a commit beyond the delivered messages has skipped the message.
	Overshot  bool          `json:"overshot,omitempty"`
	Published []Publication `json:"published,omitempty"` // without the copies that have come back
	Looped    []string      `json:"looped,omitempty"`    // the destinations of those copies
	Unsent    []Publication `json:"unsent,omitempty"`    // the publications that the broker has not kept
	Place     Place         `json:"place,omitzero"`

	Malformed bool `json:"malformed,omitempty"` // mqlab has truncated the body, or makes its writes fail
	Optional  bool `json:"optional,omitempty"`  // the producer or the caller has seen a failure
	Requeued  bool `json:"requeued,omitempty"`  // the program has asked for a redelivery
	Nacked    bool `json:"nacked,omitempty"`    // it has last done so with RabbitMQ's basic.nack
	Renamed   bool `json:"renamed,omitempty"`   // the message has arrived under more than one ID
	Work      Work `json:"work,omitzero"`
	Call      Call `json:"call,omitzero"`

	// Differences holds those from the reference that belong to the message. Begun is set if some of its work is there.
	Differences []Difference `json:"differences,omitempty"`
	Begun       bool         `json:"begun,omitempty"`
	// Undone is set if an experiment has left what it would leave without this message, or without a part of its work.
	// That is right only for a message that has failed for its sender or has been set aside. Without a comparison, it
	// says that the message has not seemed to be done.
	Undone bool `json:"undone,omitempty"`
	// Sequence lists the messages of a life cycle, from 1, in the order in which each was last settled.
	Sequence []int `json:"sequence,omitempty"`
	// Halfway is set for a life cycle that has rightly not come to its end.
	Halfway bool `json:"halfway,omitempty"`
	// Awaits says why the program may still take the message up, at a time to which mqlab could not skip.
	Awaits string `json:"awaits,omitempty"`
	// Uncommitted is set if the runs without a fault have left a step for the message in an open transaction.
	Uncommitted Uncommitted `json:"uncommitted,omitzero"`
	// Unacked is set if the runs without a fault have never acknowledged the job. It says what shows that.
	Unacked string `json:"unacked,omitempty"`
}

// Recognized returns how often the message itself has been delivered.
func (m *Message) Recognized() int { return m.Deliveries - m.Guessed }

// Uncommitted is a change or a publish that the program has neither committed nor rolled back.
type Uncommitted struct {
	Step  string `json:"step"`  // such as "INSERT INTO payments"
	Place string `json:"place"` // a table, the file of a SQLite database, or the events to a destination
	// Locked is set if only the write lock of SQLite shows the step, which may therefore have changed nothing.
	Locked bool `json:"locked,omitempty"`
}

// Call is the caller's view of a message that is a request.
type Call struct {
	Attempts int  `json:"attempts,omitempty"`
	Answered bool `json:"answered,omitempty"` // an attempt has succeeded
	// Failure describes the latest attempt that has failed. A text about HTTP begins with the status.
	Failure string `json:"failure,omitempty"`
}

// Work is what the tracer has seen of the handling of a message.
type Work struct {
	// Began is the last change for the message before the strike, and Server is where that change went.
	Began       string `json:"began,omitempty"`
	Server      string `json:"server,omitempty"`
	StoredFirst bool   `json:"storedFirst,omitempty"` // a change had taken effect before the first ack
	Writes      int    `json:"writes,omitempty"`      // the changes for the message before the first ack
	// Erred is set if the fault's error came while the message was in hand, and the message had no
	// finished write yet or was the subject of the failed write.
	Erred    bool `json:"erred,omitempty"`
	Late     bool `json:"late,omitempty"`     // as Erred, but the message had been acknowledged by then
	Raced    bool `json:"raced,omitempty"`    // two running instances have changed data for the message
	Survived bool `json:"survived,omitempty"` // the instance that acknowledged has outlived the trial
	// Concluded is set if the worker has ended the latest delivery of a job as it ends a finished job.
	Concluded bool `json:"concluded,omitempty"`
	Crowded   bool `json:"crowded,omitempty"`  // the worker had other jobs too, whose requests look the same
	Orphaned  bool `json:"orphaned,omitempty"` // the worker has ended during that delivery
	// Retaken counts how often the worker's fetch has brought the job again after the worker had come to rest. Readded is set if
	// the worker has named the job in a change to the queue's server, and so may have added it again.
	Retaken int    `json:"retaken,omitempty"`
	Readded bool   `json:"readded,omitempty"`
	Posts   []Post `json:"posts,omitempty"`
}

// Post is an HTTP POST or a mail about a message.
type Post struct {
	Server string `json:"server"`
	Line   string `json:"line"`          // the method and the path, without the parts that vary
	Key    int    `json:"key,omitempty"` // numbers the message's idempotency keys from 1; 0 means no key
	Mail   bool   `json:"mail,omitempty"`
	Probed bool   `json:"probed,omitempty"` // a probe shows the request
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

// Place is where a message waits that the program has rejected, published again or set aside.
type Place struct {
	Name    string `json:"name"`
	Returns bool   `json:"returns,omitempty"` // the message comes back by itself
}
