package remoting

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/mqlab/mqlab/brokers/internal/simclock"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// request is a RequestCode name and its handler, which is nil if the request is unsupported.
type request struct {
	name  string
	serve func(*broker, *conn, *wire.Frame) *wire.Frame
}

// requests returns the requests of the 4.x protocol and its tools, by code. Unlisted
// requests are unsupported too, including other 5.x requests (pop, 200050 and so on) and
// requests between servers.
func requests() map[int]request {
	return map[int]request{
		wire.SendMessage:    {"SEND_MESSAGE", (*broker).sendMessage},
		wire.PullMessage:    {"PULL_MESSAGE", (*broker).pullMessage},
		wire.QueryMessage:   {"QUERY_MESSAGE", (*broker).queryMessage},
		wire.QueryOffset:    {"QUERY_CONSUMER_OFFSET", (*broker).queryOffset},
		wire.UpdateOffset:   {"UPDATE_CONSUMER_OFFSET", (*broker).updateOffset},
		wire.CreateTopic:    {"UPDATE_AND_CREATE_TOPIC", (*broker).createTopic},
		wire.ChangeConfig:   {"UPDATE_BROKER_CONFIG", nil},
		26:                  {"GET_BROKER_CONFIG", nil},
		wire.RuntimeInfo:    {"GET_BROKER_RUNTIME_INFO", (*broker).runtimeInfo},
		wire.SearchOffset:   {"SEARCH_OFFSET_BY_TIMESTAMP", (*broker).searchOffset},
		wire.MaxOffset:      {"GET_MAX_OFFSET", (*broker).maxOffset},
		wire.MinOffset:      {"GET_MIN_OFFSET", (*broker).minOffset},
		wire.EarliestTime:   {"GET_EARLIEST_MSG_STORETIME", (*broker).earliestTime},
		33:                  {"VIEW_MESSAGE_BY_ID", nil},
		wire.Heartbeat:      {"HEART_BEAT", (*broker).heartbeat},
		wire.Unregister:     {"UNREGISTER_CLIENT", (*broker).unregister},
		wire.SendBack:       {"CONSUMER_SEND_MSG_BACK", (*broker).sendBack},
		wire.EndTransaction: {"END_TRANSACTION", (*broker).endTransaction},
		wire.ConsumerList:   {"GET_CONSUMER_LIST_BY_GROUP", (*broker).consumerList},
		wire.LockQueues:     {"LOCK_BATCH_MQ", (*broker).lockQueues},
		wire.UnlockQueues:   {"UNLOCK_BATCH_MQ", (*broker).lockQueues},
		wire.CheckClient:    {"CHECK_CLIENT_CONFIG", (*broker).noop},
		wire.Route:          {"GET_ROUTEINFO_BY_TOPIC", (*broker).routeInfo},
		wire.ClusterInfo:    {"GET_BROKER_CLUSTER_INFO", (*broker).clusterInfo},
		wire.CreateGroup:    {"UPDATE_AND_CREATE_SUBSCRIPTIONGROUP", (*broker).createGroup},
		201:                 {"GET_ALL_SUBSCRIPTIONGROUP_CONFIG", nil},
		202:                 {"GET_TOPIC_STATS_INFO", nil},
		wire.Connections:    {"GET_CONSUMER_CONNECTION_LIST", (*broker).connections},
		204:                 {"GET_PRODUCER_CONNECTION_LIST", nil},
		206:                 {"GET_ALL_TOPIC_LIST_FROM_NAMESERVER", nil},
		wire.DeleteGroup:    {"DELETE_SUBSCRIPTIONGROUP", (*broker).deleteGroup},
		208:                 {"GET_CONSUME_STATS", nil},
		wire.DeleteInBroker: {"DELETE_TOPIC_IN_BROKER", (*broker).deleteTopic},
		wire.DeleteInNames:  {"DELETE_TOPIC_IN_NAMESRV", (*broker).noop}, // DeleteInBroker has removed the topic
		222:                 {"INVOKE_BROKER_TO_RESET_OFFSET", nil},
		307:                 {"GET_CONSUMER_RUNNING_INFO", nil},
		309:                 {"CONSUME_MESSAGE_DIRECTLY", nil},
		wire.SendShort:      {"SEND_MESSAGE_V2", (*broker).sendMessage},
		wire.SendBatch:      {"SEND_BATCH_MESSAGE", (*broker).sendMessage},
		324:                 {"SEND_REPLY_MESSAGE", nil},
		325:                 {"SEND_REPLY_MESSAGE_V2", nil},
		wire.LitePull:       {"LITE_PULL_MESSAGE", (*broker).pullMessage},
	}
}

// NotServed lists the RocketMQ requests that the server refuses. A single entry stands
// for the 5.x protocol.
func NotServed() []string {
	all := requests()
	var names []string
	for _, code := range slices.Sorted(maps.Keys(all)) {
		if all[code].serve == nil {
			names = append(names, all[code].name)
		}
	}
	return append(names, "the 5.x protocol except LITE_PULL_MESSAGE")
}

// run serves a request under the broker's lock. It returns nil when the answer
// comes later.
func (b *broker) run(c *conn, q *wire.Frame) *wire.Frame {
	if q.Code == simclock.Code {
		return b.advance(q) // its timers take the lock
	}
	r, known := b.requests[q.Code]
	if !known || r.serve == nil {
		return failure(wire.NotSupported, "%s is not supported by mqlab's simulated broker",
			cmp.Or(r.name, fmt.Sprint("request ", q.Code)))
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	return r.serve(b, c, q)
}

// noop accepts a request that has no effect on this server.
func (b *broker) noop(*conn, *wire.Frame) *wire.Frame { return success() }
