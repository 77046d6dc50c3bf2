package pulsar

import (
	"fmt"
	"maps"
	"slices"

	wire "github.com/mqlab/mqlab/brokers/wire/pulsar"
)

// request describes a client command: the name, the field number of the request ID and
// the handler, which is nil if the command is unsupported.
type request struct {
	name  string
	id    int
	serve func(*conn, wire.Frame) *refusal
}

// requests returns the client commands by type number (PulsarApi.proto, BaseCommand).
func requests() map[int]request {
	return map[int]request{
		wire.Subscribe:     {"SUBSCRIBE", 5, (*conn).subscribe},
		wire.Producer:      {"PRODUCER", 3, (*conn).openProducer},
		wire.Send:          {"SEND", 0, (*conn).send},
		wire.Ack:           {"ACK", 0, toConsumer((*consumer).ack)},
		wire.Flow:          {"FLOW", 0, toConsumer((*consumer).flow)},
		wire.Unsubscribe:   {"UNSUBSCRIBE", 2, (*conn).unsubscribe},
		wire.CloseProducer: {"CLOSE_PRODUCER", 2, (*conn).closeProducer},
		wire.CloseConsumer: {"CLOSE_CONSUMER", 2, (*conn).closeConsumer},
		wire.Ping:          {"PING", 0, (*conn).ping},
		wire.Pong:          {"PONG", 0, (*conn).ignore},
		wire.Redeliver:     {"REDELIVER_UNACKNOWLEDGED_MESSAGES", 0, toConsumer((*consumer).redeliver)},
		wire.Partitions:    {"PARTITIONED_METADATA", 2, (*conn).partitions},
		wire.Lookup:        {"LOOKUP", 2, (*conn).lookup},
		25:                 {"CONSUMER_STATS", 1, nil},
		28:                 {"SEEK", 2, nil},
		29:                 {"GET_LAST_MESSAGE_ID", 2, nil},
		32:                 {"GET_TOPICS_OF_NAMESPACE", 1, nil},
		getSchema:          {"GET_SCHEMA", 1, (*conn).getSchema},
		getOrCreateSchema:  {"GET_OR_CREATE_SCHEMA", 1, (*conn).getOrCreateSchema},
		50:                 {"NEW_TXN", 1, nil},
		52:                 {"ADD_PARTITION_TO_TXN", 1, nil},
		54:                 {"ADD_SUBSCRIPTION_TO_TXN", 1, nil},
		56:                 {"END_TXN", 1, nil},
		62:                 {"TC_CLIENT_CONNECT_REQUEST", 1, nil},
		64:                 {"WATCH_TOPIC_LIST", 1, nil},
		67:                 {"WATCH_TOPIC_LIST_CLOSE", 1, nil},
	}
}

// feature is a part of a served command that this server refuses.
type feature string

// The refused features.
const (
	featureReader       feature = "subscriptions that are not durable (readers)"
	featureCompacted    feature = "reading a compacted topic"
	featureSticky       feature = "key-shared subscriptions with client-defined hash ranges"
	featureAccessMode   feature = "producer access modes other than shared"
	featureTransactions feature = "transactions"
	featureChunks       feature = "chunked messages"
)

// NotServed lists the Pulsar features that the server refuses: commands and their options
// with NotAllowedError, admin endpoints with HTTP 501. Missing topics yield
// TopicNotFound, as on Pulsar with allowAutoTopicCreation=false.
func NotServed() []string {
	var list []string
	all := requests()
	for _, n := range slices.Sorted(maps.Keys(all)) {
		if all[n].serve == nil {
			list = append(list, fmt.Sprintf("command %d %s", n, all[n].name))
		}
	}
	for _, f := range []feature{featureReader, featureCompacted, featureSticky, featureAccessMode,
		featureTransactions, featureChunks} {
		list = append(list, string(f))
	}
	return append(list, "topics created on first use", "the admin API except "+servedAdmin)
}

// servedAdmin lists the supported admin endpoints.
const servedAdmin = "namespaces/T/N, and below persistent/T/N/TOPIC: PUT, DELETE, GET partitions, subscriptions and stats, PUT subscription/S, POST subscription/S/skip_all and resetcursor/MS"
