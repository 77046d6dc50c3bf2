package labs

import (
	"maps"
	"slices"
	"strconv"

	"github.com/mqlab/mqlab/brokers"
)

// Word is a status word: what a line with it says, which roles log it, and
// which keys such a line can have beside those that every line of its kind has.
type Word struct {
	Meaning string
	Roles   []string
	Keys    []string
}

// Words lists every status word that a role may log. An assertion over any
// other word, or over a key that its lines never have, is refused when it is
// read, because nothing would ever match; a line that is not in the table makes
// the judge distrust the run.
func Words() map[string]Word {
	var (
		setup, producer, consumer = []string{RoleSetup}, []string{RoleProducer, RoleRelay, RoleReconcile}, []string{RoleConsumer}
		inspect, redrive          = []string{RoleInspectDB}, []string{RoleRedrive}
		tools                     = []string{RoleTools}
		gated, sink               = []string{RoleProducer, RoleRelay, RoleReconcile, RoleConsumer, RoleRedrive}, []string{Sink}

		common   = []string{"timestamp", "level", "service", "product", "lab", "status"}
		message  = append(common[:6:6], "messageId", "eventType", "schemaVersion", "aggregateId", "traceId", "correlationId", "destination")
		sent     = append(message[:13:13], "routingKey", "partitionOrQueue", "offset", "brokerMessageId", "sendStatus", "durationMs")
		received = append(sent[:18:18], "consumerGroup", "subscription", "consumer", "attempt", "redelivered")
		worked   = append(message[:13:13], "attempt", "affected")
		failed   = append(message[:13:13], "requeued", "errorType", "error")
		gate     = []string{"timestamp", "checkpoint", "messageId", "token", "status"}
	)
	with := func(keys ...string) []string { return append(common[:6:6], keys...) }
	return map[string]Word{
		"confirmed":           {"the broker has confirmed a send (RabbitMQ)", producer, sent},
		"produced":            {"the broker has confirmed a send (Kafka, RocketMQ, Pulsar)", producer, sent},
		"unconfirmed":         {"the message is on its way, and nobody waits for the broker's answer", producer, sent},
		"returned":            {"the broker had no place for a message; confirm is what it said of it beside that", producer, append(message[:13:13], "routingKey", "confirm")},
		"received":            {"the role took a delivery", consumer, received},
		"business_committed":  {"the business row is durable", []string{RoleProducer, RoleConsumer}, worked},
		"retried":             {"no answer came, and the producer sends again", producer[:1], message},
		"swallowed":           {"the send has failed, and the producer goes on as if it had not", producer[:1], message},
		"rolled_back":         {"the producer's own data was rolled back after the send", producer[:1], message},
		"half_stored":         {"the broker has stored the message, and nobody sees it yet", producer[:1], message},
		"asked":               {"the broker has asked what became of a message; answer is what it was told: commit, rollback, unknown while the transaction goes on, or decided when it has its answer and asks about a copy", producer[:1], append(message[:13:13], "answer")},
		"subscribed":          {"the command has subscribed; settled says that its messages are not acknowledged, alone that nobody else can read beside it, transient that the queue ends with the broker", consumer, with("destination", "prefetch", "settled", "alone", "transient")},
		"started":             {"the command runs", consumer, with("pid", "port", "replaced")},
		"acknowledged":        {"the command has acknowledged the message", consumer, message},
		"given_back":          {"the command has refused the message; requeued says whether it comes again", consumer, failed},
		"buried":              {"the broker was told that the command has ended, so that the next one need not wait until it is missed", consumer, with("done", "error")},
		"published":           {"the command has sent a message of its own about this one", consumer, append(message[:13:13], "moment")},
		"changed":             {"the command changes a file or sends data to another server; moment describes the change", consumer, append(message[:13:13], "moment")},
		"disturbed":           {"a test's fault has struck that is neither a kill nor a cut", consumer, with("fault")},
		"ended":               {"the command has ended by itself", consumer, with("exit")},
		"duplicate_skipped":   {"the design saw that this work was done before", consumer, worked},
		"redelivered_skipped": {"the design skipped a delivery because the broker had marked it as redelivered", consumer, worked},
		"listening":           {"the sink can be called", sink, common},
		"effect_done":         {"the sink did what it was asked for; answer says what went wrong afterwards", sink, append(message[:13:13], "answer")},
		"effect_repeated":     {"the sink knew the idempotency key, and did nothing a second time", sink, append(message[:13:13], "answer")},
		"effect_refused":      {"the sink did nothing, and said so", sink, message},
		"effect_asked":        {"the sink was asked whether it did this; known is its answer", sink, append(message[:13:13], "known")},
		"business_failed":     {"the handler returned an error; requeued says whether the delivery was given back to come again, or for good", consumer, failed},
		"retry":               {"the handler has failed, and the message will be tried again", consumer, worked},
		"poison_to_dlq":       {"the handler has failed for the last time, and the broker has the dead letter", consumer, worked},
		"archived":            {"the markers that were there are gone", []string{RoleArchive}, with("processed_rows")},
		"redriven":            {"the broker has confirmed a dead letter that was put back", redrive, sent},
		"ack_refused":         {"the broker refused the acknowledgement", consumer, failed},
		"ack_unanswered":      {"nobody knows whether the broker has taken the acknowledgement", consumer, failed},
		"read":                {"a message that a consumer has sent on was read", []string{RoleOutput}, received},
		"crash_injected":      {"the process ends here with os.Exit(137)", gated, append(message[:13:13], "fault")},
		"cut":                 {"the process broke its connections to the broker, as it was told to", gated, with("connections", "error", "fault")},
		"stopping":            {"SIGTERM has come; no new delivery is taken", consumer, with("queue", "topic")},
		"row":                 {"one row of a table, as inspect-db read it", inspect, with("messageId", "aggregateId", "table", "customerId", "amountCents", "currency", "state", "ttlSeconds")},
		"snapshot":            {"the number of rows, as inspect-db counted them", inspect, with("business_rows", "processed_rows")},
		brokers.Found:         {"a message that the broker's tools find by its business key", tools, sent},
		brokers.Traced:        {"a step of a message's way, as who took it has written it down", tools, with("aggregateId", "trace", "consumerGroup", "success")},
		brokers.Member:        {"a client that the broker takes for a member of the group", tools, with("consumerGroup", "consumer")},
		brokers.Subscribes:    {"what the broker takes the group to read", tools, with("consumerGroup", "destination", "tag")},
		"seeded":              {"setup wrote what the design needs to find", setup, with("aggregateId", "table", "state")},
		"prepared":            {"setup made the destination", setup, with("destination")},
		"done":                {"the role ended in order", append(gated[:5:5], RoleOutput, RoleTools), with("read", "findings", "destination", "queue", "topic", "received", "confirmed", "produced", "redriven", "writes", "others")},
		"failed":              {"the role ended with an error", Roles(), with("errorType", "error")},
		"waiting":             {"the role stands at a checkpoint", gated, gate},
		"released":            {"the role was let go from a checkpoint", gated, gate},
	}
}

// WordNames lists the status words in alphabetical order.
func WordNames() []string { return slices.Sorted(maps.Keys(Words())) }

// Keys lists every key that a line may have, in alphabetical order.
func Keys() []string {
	var keys []string
	for _, w := range Words() {
		keys = append(keys, w.Keys...)
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// Vocabulary is what the lines and numbers of one lab can ever say.
type Vocabulary struct {
	Figures []string            // of the broker's state
	Values  map[string][]string // the only ones of a key of the lines; one that is not there is free
}

// Vocabulary gathers the words of mqlab, of the broker and of the lab's messages.
func (l *Lab) Vocabulary(d brokers.Driver) *Vocabulary {
	v := &Vocabulary{Figures: brokers.FiguresOf(d, l.Scenario.Destination), Values: map[string][]string{
		"status": slices.DeleteFunc(WordNames(), func(w string) bool { return (w == "confirmed" || w == "produced") && w != d.SentWord() }),
		"table":  {"orders", "processed_messages", "accounts", "flows", Redis}, "state": {"WAIT_PAY", "PAID", "BEGUN", "DONE"}, "level": {"INFO"},
		"known": {"true", "false"}, "answer": append(SinkAnswers(), "commit", "rollback", "unknown", "decided"),
		"errorType": {"injected", "invalid_order", "error", "not_found", "refused", "connection_lost", "database_lost", "conflict", "silent", "ended_early"},
		"product":   {l.Product}, "lab": {l.Name},
		"redelivered": texts(d.Redelivered()),
	}}
	if !slices.Contains(d.Redelivered(), brokers.Yes) && l.Scenario.Destination.Retry == nil {
		v.Values["attempt"] = []string{"1"} // it counts no retries either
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
