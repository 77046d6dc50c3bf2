package scenario

import (
	"maps"
	"slices"
	"strconv"
	"sync"

	"github.com/mqlab/mqlab/brokers"
)

// Word describes a status word: its meaning, the roles that log the word, and the keys allowed in
// its lines.
type Word struct {
	Meaning string
	Roles   []string
	Keys    []string
}

// Builtin is the key that marks the acknowledged and marker_committed lines of mqlab's own consumer. Released expected
// files count a consumer's lines without these lines, so an assertion must name the key to see them.
const Builtin = "builtin"

// Words returns every status word that a role may log. An assertion on any other word or key could
// never match and is rejected. A log line that does not fit this table makes the run inconclusive.
func Words() map[string]Word {
	var (
		setup    = []string{RoleSetup}
		producer = []string{RoleProducer, RoleRelay, RoleReconcile}
		consumer = []string{RoleConsumer}
		inspect  = []string{RoleInspectDB}
		redrive  = []string{RoleRedrive}
		tools    = []string{RoleTools}
		gated    = []string{RoleProducer, RoleRelay, RoleReconcile, RoleConsumer, RoleRedrive}
		sink     = []string{Sink}

		common   = []string{"timestamp", "level", "service", "product", "lab", "status"}
		message  = append(common[:6:6], "messageId", "eventType", "schemaVersion", "aggregateId", "traceId", "correlationId", "destination")
		sent     = append(message[:13:13], "routingKey", "partitionOrQueue", "offset", "brokerMessageId", "sendStatus", "durationMs")
		received = append(sent[:18:18], "consumerGroup", "subscription", "consumer", "attempt", "redelivered")
		worked   = append(message[:13:13], "attempt", "affected")
		failed   = append(message[:13:13], "requeued", "errorType", "error")
		gate     = []string{"timestamp", "checkpoint", "messageId", "token", "status"}
	)
	with := func(keys ...string) []string { return append(common[:6:6], keys...) }
	messageWith := func(keys ...string) []string { return slices.Concat(message, keys) }
	return map[string]Word{
		"confirmed": {
			Meaning: "the broker has confirmed a send (RabbitMQ)",
			Roles:   producer,
			Keys:    append(slices.Clone(sent), "as"),
		},
		"produced": {
			Meaning: "the broker has confirmed a send (Kafka, RocketMQ, Pulsar)",
			Roles:   producer,
			Keys:    append(slices.Clone(sent), "as"),
		},
		"unconfirmed": {
			Meaning: "the producer sent the message without waiting for a confirm",
			Roles:   producer,
			Keys:    sent,
		},
		"returned": {
			Meaning: "the broker could not route the message; confirm is the publisher confirm that came with the return",
			Roles:   producer,
			Keys:    messageWith("routingKey", "confirm"),
		},
		"received": {
			Meaning: "the role received a delivery",
			Roles:   consumer,
			Keys:    received,
		},
		"business_committed": {
			Meaning: "the business row is durable",
			Roles:   []string{RoleProducer, RoleConsumer},
			Keys:    worked,
		},
		"marker_committed": {
			Meaning: "the marker is durable, in a write of its own; the line has builtin=true, and only an assertion that names this pair sees it",
			Roles:   consumer,
			Keys:    messageWith(Builtin),
		},
		"retried": {
			Meaning: "the producer got no answer and sends again",
			Roles:   producer[:1],
			Keys:    message,
		},
		"swallowed": {
			Meaning: "the send failed, and the producer ignores the error",
			Roles:   producer[:1],
			Keys:    message,
		},
		"rolled_back": {
			Meaning: "an error has kept the producer from committing its order",
			Roles:   producer[:1],
			Keys:    message,
		},
		"half_stored": {
			Meaning: "the broker has stored a half message, which consumers cannot see yet",
			Roles:   producer[:1],
			Keys:    message,
		},
		"asked": {
			Meaning: "the broker checked the state of a transaction; answer is the reply: commit, rollback, unknown (still open), or decided (the broker has the decision and asked about a copy)",
			Roles:   producer[:1],
			Keys:    messageWith("answer"),
		},
		"subscribed": {
			Meaning: "the command has subscribed; settled means auto-ack, alone means an exclusive consumer, transient means that the queue does not survive a broker restart",
			Roles:   consumer,
			Keys:    with("destination", "prefetch", "settled", "alone", "transient"),
		},
		"started": {
			Meaning: "the command has started",
			Roles:   consumer,
			Keys:    with("pid", "port", "replaced"),
		},
		"acknowledged": {
			Meaning: "the consumer has acknowledged the message; mqlab's own consumer adds builtin=true, and only an assertion that names this pair sees such a line",
			Roles:   consumer,
			Keys:    messageWith(Builtin),
		},
		"given_back": {
			Meaning: "the command has rejected the message; requeued says whether the message will be redelivered",
			Roles:   consumer,
			Keys:    failed,
		},
		"buried": {
			Meaning: "mqlab told the broker that the command has ended, so the next instance need not wait for a session timeout",
			Roles:   consumer,
			Keys:    with("done", "error"),
		},
		"published": {
			Meaning: "the command has published a message about this message",
			Roles:   consumer,
			Keys:    messageWith("moment"),
		},
		"changed": {
			Meaning: "the command changes a file or sends data to another server; moment describes the change",
			Roles:   consumer,
			Keys:    messageWith("moment"),
		},
		"disturbed": {
			Meaning: "a test's fault other than a kill or a cut has struck",
			Roles:   consumer,
			Keys:    with("fault"),
		},
		"refused": {
			Meaning: "the broker has objected to a request of a tested program",
			Roles:   consumer,
			Keys:    with("reason"),
		},
		"requested": {
			Meaning: "a test's caller has begun a request",
			Roles:   producer[:1],
			Keys:    messageWith("attempt"),
		},
		"request_failed": {
			Meaning: "a test's request has failed, or has got no answer",
			Roles:   producer[:1],
			Keys:    messageWith("reason"),
		},
		"called": {
			Meaning: "a request of a test has reached the program",
			Roles:   consumer,
			Keys:    message,
		},
		"answered": {
			Meaning: "the program has told a test's caller that a request has succeeded",
			Roles:   consumer,
			Keys:    message,
		},
		"skipped": {
			Meaning: "the clock of a tested program has skipped some time",
			Roles:   consumer,
			Keys:    with("after"),
		},
		"restored": {
			Meaning: "an outage is over",
			Roles:   consumer,
			Keys:    with("after"),
		},
		"send_failed": {
			Meaning: "the broker has not taken a publish of a tested program",
			Roles:   consumer,
			Keys:    with("messageId", "aggregateId", "destination", "reason"),
		},
		"ended": {
			Meaning: "the command has exited on its own",
			Roles:   consumer,
			Keys:    with("exit", "reason"),
		},
		"duplicate_skipped": {
			Meaning: "the design detected a duplicate",
			Roles:   consumer,
			Keys:    worked,
		},
		"redelivered_skipped": {
			Meaning: "the design skipped a delivery that the broker had marked as redelivered",
			Roles:   consumer,
			Keys:    worked,
		},
		"listening": {
			Meaning: "the sink or a tested service accepts requests",
			Roles:   []string{Sink, RoleConsumer},
			Keys:    with("port"),
		},
		"effect_done": {
			Meaning: "the sink performed the effect; answer names the fault in the response",
			Roles:   sink,
			Keys:    messageWith("answer"),
		},
		"effect_repeated": {
			Meaning: "the sink knew the idempotency key and did not repeat the effect",
			Roles:   sink,
			Keys:    messageWith("answer"),
		},
		"effect_refused": {
			Meaning: "the sink refused the request",
			Roles:   sink,
			Keys:    message,
		},
		"effect_asked": {
			Meaning: "a consumer asked the sink whether the effect happened; known is the answer",
			Roles:   sink,
			Keys:    messageWith("known"),
		},
		"business_failed": {
			Meaning: "the handler returned an error; requeued says whether the message will be redelivered",
			Roles:   consumer,
			Keys:    failed,
		},
		"retry": {
			Meaning: "the handler has failed, and the message will be tried again",
			Roles:   consumer,
			Keys:    worked,
		},
		"poison_to_dlq": {
			Meaning: "the handler has failed for the last time, and the broker has the dead letter",
			Roles:   consumer,
			Keys:    worked,
		},
		"archived": {
			Meaning: "the existing markers were deleted",
			Roles:   []string{RoleArchive},
			Keys:    with("processed_rows"),
		},
		"redriven": {
			Meaning: "the broker has confirmed a republished dead letter",
			Roles:   redrive,
			Keys:    sent,
		},
		"ack_refused": {
			Meaning: "the broker refused the acknowledgement",
			Roles:   consumer,
			Keys:    failed,
		},
		"ack_unanswered": {
			Meaning: "the broker did not answer the acknowledgement, so the result is unknown",
			Roles:   consumer,
			Keys:    failed,
		},
		"read": {
			Meaning: "read-output read a message that a consumer published",
			Roles:   []string{RoleOutput},
			Keys:    received,
		},
		"crash_injected": {
			Meaning: "the process ends here with os.Exit(137)",
			Roles:   gated,
			Keys:    messageWith("fault"),
		},
		"cut": {
			Meaning: "the process broke its connections to the broker on request",
			Roles:   gated,
			Keys:    with("connections", "error", "fault"),
		},
		"stopping": {
			Meaning: "the role received SIGTERM and takes no new deliveries",
			Roles:   consumer,
			Keys:    with("queue", "topic"),
		},
		"row": {
			Meaning: "a table row that inspect-db read",
			Roles:   inspect,
			Keys:    with("messageId", "aggregateId", "table", "customerId", "amountCents", "currency", "state", "ttlSeconds"),
		},
		"snapshot": {
			Meaning: "the row counts that inspect-db found",
			Roles:   inspect,
			Keys:    with("business_rows", "processed_rows"),
		},
		brokers.Found: {
			Meaning: "a message that the broker's tools find by its business key",
			Roles:   tools,
			Keys:    sent,
		},
		brokers.Traced: {
			Meaning: "an entry in a message's trace, as reported by a client",
			Roles:   tools,
			Keys:    with("aggregateId", "trace", "consumerGroup", "success"),
		},
		brokers.Member: {
			Meaning: "a client that the broker lists as a member of the group",
			Roles:   tools,
			Keys:    with("consumerGroup", "consumer"),
		},
		brokers.Subscribes: {
			Meaning: "the subscription that the broker has registered for the group",
			Roles:   tools,
			Keys:    with("consumerGroup", "destination", "tag"),
		},
		"seeded": {
			Meaning: "setup wrote a row that the design needs",
			Roles:   setup,
			Keys:    with("aggregateId", "table", "state"),
		},
		"prepared": {
			Meaning: "setup created the destination",
			Roles:   setup,
			Keys:    with("destination"),
		},
		"done": {
			Meaning: "the role finished normally",
			Roles:   append(gated[:5:5], RoleOutput, RoleTools),
			Keys:    with("read", "findings", "destination", "queue", "topic", "received", "confirmed", "produced", "redriven", "writes", "others"),
		},
		"failed": {
			Meaning: "the role ended with an error",
			Roles:   Roles(),
			Keys:    with("errorType", "error"),
		},
		"waiting": {
			Meaning: "the role waits at a checkpoint",
			Roles:   gated,
			Keys:    gate,
		},
		"released": {
			Meaning: "the role was released from a checkpoint",
			Roles:   gated,
			Keys:    gate,
		},
	}
}

// WordNames lists the status words in alphabetical order.
func WordNames() []string { return slices.Sorted(maps.Keys(Words())) }

// Keys lists every key that a line may have, in alphabetical order.
func Keys() []string { return slices.Clone(logKeys()) }

// logKeys is cached, because each assertion of each lab needs the keys.
var logKeys = sync.OnceValue(func() []string {
	var keys []string
	for _, w := range Words() {
		keys = append(keys, w.Keys...)
	}
	slices.Sort(keys)
	return slices.Compact(keys)
})

// Vocabulary lists the values that can occur in a lab's log lines and broker state.
type Vocabulary struct {
	Sent    string              // the broker's status word for a confirmed send
	Figures []string            // of the broker's state
	Values  map[string][]string // allowed values by log key; an absent key allows any value
}

// Vocabulary gathers the words of mqlab, of the broker and of the lab's messages.
func (l *Lab) Vocabulary(d brokers.Driver) *Vocabulary {
	v := &Vocabulary{Sent: d.SentWord(), Figures: brokers.FiguresOf(d, l.Scenario.Destination), Values: map[string][]string{
		"status": slices.DeleteFunc(StatusNames(), func(w string) bool {
			return (w == "confirmed" || w == "produced") && w != d.SentWord()
		}),
		"table":       {"orders", "processed_messages", "accounts", "flows", Redis},
		"state":       {"WAIT_PAY", "PAID", "BEGUN", "DONE"},
		"level":       {"INFO"},
		Builtin:       {"true"},
		"known":       {"true", "false"},
		"answer":      append(SinkAnswers(), "commit", "rollback", "unknown", "decided"),
		"errorType":   {"injected", "invalid_order", "error", "not_found", "refused", "connection_lost", "database_lost", "conflict", "silent", "ended_early"},
		"product":     {l.Product},
		"lab":         {l.Name},
		"redelivered": texts(d.Redelivered()),
	}}
	if !slices.Contains(d.Redelivered(), brokers.Yes) && l.Scenario.Destination.Retry == nil {
		v.Values["attempt"] = []string{"1"} // this broker counts no retries either
	}
	add := func(key, value string) {
		if value != "" && !slices.Contains(v.Values[key], value) {
			v.Values[key] = append(v.Values[key], value)
		}
	}
	for _, p := range l.Scenario.Destination.Parts() {
		add("destination", p.Name())
	}
	for _, f := range l.Fixtures {
		for _, p := range f.Envelope.Pairs() {
			add(p.Key, p.Value)
		}
		if o, err := f.Envelope.Payload.Order(); err == nil {
			add("customerId", o.CustomerID)
			add("currency", o.Currency)
			add("amountCents", strconv.FormatInt(o.Cents, 10))
		}
		for _, s := range l.Scenario.Steps {
			if s.Consumes() && l.Scenario.ConsumerOf(s).Key == "aggregateId" {
				add("messageId", f.Envelope.AggregateID) // of a marker
			}
		}
	}
	return v
}
