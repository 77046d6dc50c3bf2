package remoting

import (
	"encoding/json"
	"regexp"

	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

const (
	maxTopicName = 127
	maxGroupName = 255
	maxQueues    = 1024
)

// validName reports whether s is a valid topic or group name.
func validName(s string) bool { return regexp.MustCompile(`^[%|a-zA-Z0-9_-]+$`).MatchString(s) }

// createTopic creates or updates a topic. Reducing the queue count keeps the messages in
// the removed queues.
func (b *broker) createTopic(_ *conn, q *wire.Frame) *wire.Frame {
	name := q.Fields["topic"]
	read, write, perm := int(q.Number("readQueueNums")), int(q.Number("writeQueueNums")), int(q.Number("perm"))
	switch {
	case !validName(name):
		return failure(wire.BadParameter, "The specified topic: %s, contains illegal characters, allowing only ^[%%|a-zA-Z0-9_-]+$", name)
	case len(name) > maxTopicName:
		return failure(wire.BadParameter, "The specified topic is longer than topic max length %d.", maxTopicName)
	case name == scheduleTopic || name == "TBW102":
		return failure(wire.BadParameter, "The topic[%s] is conflict with system topic.", name)
	case min(read, write) < 1 || max(read, write) > maxQueues:
		return failure(wire.BadParameter, "want 1 to %d queues", maxQueues)
	}
	t := b.topics[name]
	if t == nil {
		t = newTopic(max(read, write), perm)
		b.topics[name] = t
	}
	t.read, t.write, t.perm = read, write, perm
	for len(t.queues) < max(read, write) {
		t.queues = append(t.queues, nil)
	}
	return success()
}

func (b *broker) deleteTopic(_ *conn, q *wire.Frame) *wire.Frame {
	if q.Fields["topic"] == scheduleTopic {
		return failure(wire.BadParameter, "The topic[%s] is conflict with system topic.", scheduleTopic)
	}
	b.removeTopic(q.Fields["topic"])
	return success()
}

func (b *broker) createGroup(_ *conn, q *wire.Frame) *wire.Frame {
	var config struct {
		Name    string `json:"groupName"`
		Retries *int   `json:"retryMaxTimes"`
	}
	if err := json.Unmarshal(q.Body, &config); err != nil {
		return failure(wire.SystemError, "parse the group configuration: %v", err)
	}
	if !validName(config.Name) || len(config.Name) > maxGroupName {
		return failure(wire.BadParameter, "The specified group: %s, contains illegal characters or is too long", config.Name)
	}
	g := b.groups[config.Name]
	if g == nil {
		g = newGroup()
		b.groups[config.Name] = g
	}
	if config.Retries != nil {
		g.retries = *config.Retries
	}
	return success()
}

// deleteGroup deletes a group and its offsets.
func (b *broker) deleteGroup(_ *conn, q *wire.Frame) *wire.Frame {
	delete(b.groups, q.Fields["groupName"])
	return success()
}

func (b *broker) brokerData() map[string]any {
	return map[string]any{"cluster": clusterName, "brokerName": brokerName, "brokerAddrs": map[string]string{"0": b.addr.String()}, "enableActingMaster": false}
}

// routeInfo returns a topic's route, which always leads to this server.
func (b *broker) routeInfo(_ *conn, q *wire.Frame) *wire.Frame {
	t := b.topics[q.Fields["topic"]]
	if t == nil {
		return failure(wire.TopicMissing, "No topic route info in name server for the topic: %s", q.Fields["topic"])
	}
	return successBody(map[string]any{
		"brokerDatas":       []any{b.brokerData()},
		"filterServerTable": map[string]any{},
		"queueDatas":        []any{map[string]any{"brokerName": brokerName, "perm": t.perm, "readQueueNums": t.read, "writeQueueNums": t.write, "topicSysFlag": 0}},
	})
}

func (b *broker) clusterInfo(*conn, *wire.Frame) *wire.Frame {
	return successBody(map[string]any{"brokerAddrTable": map[string]any{brokerName: b.brokerData()}, "clusterAddrTable": map[string]any{clusterName: []string{brokerName}}})
}

// runtimeInfo reports no indexing backlog, because messages are indexed as they are stored.
func (b *broker) runtimeInfo(*conn, *wire.Frame) *wire.Frame {
	return successBody(map[string]any{"table": map[string]string{"commitLogMaxOffset": "0", "dispatchBehindBytes": "0"}})
}
