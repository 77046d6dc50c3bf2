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

// validName reports whether a topic or a group may be called so.
func validName(s string) bool { return regexp.MustCompile(`^[%|a-zA-Z0-9_-]+$`).MatchString(s) }

// createTopic makes a topic or changes it; queues that have gone keep what is in
// them.
func (b *broker) createTopic(_ *conn, q *wire.Frame) *wire.Frame {
	name := q.Fields["topic"]
	read, write, perm := int(q.Number("readQueueNums")), int(q.Number("writeQueueNums")), int(q.Number("perm"))
	switch {
	case !validName(name):
		return bad(wire.BadParameter, "The specified topic: %s, contains illegal characters, allowing only ^[%%|a-zA-Z0-9_-]+$", name)
	case len(name) > maxTopicName:
		return bad(wire.BadParameter, "The specified topic is longer than topic max length %d.", maxTopicName)
	case name == scheduleTopic || name == "TBW102":
		return bad(wire.BadParameter, "The topic[%s] is conflict with system topic.", name)
	case read < 1 || write < 1 || read > maxQueues || write > maxQueues:
		return bad(wire.BadParameter, "want 1 to %d queues", maxQueues)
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
	return good()
}

func (b *broker) deleteTopic(_ *conn, q *wire.Frame) *wire.Frame {
	if q.Fields["topic"] == scheduleTopic {
		return bad(wire.BadParameter, "The topic[%s] is conflict with system topic.", scheduleTopic)
	}
	b.forget(q.Fields["topic"])
	return good()
}

func (b *broker) createGroup(_ *conn, q *wire.Frame) *wire.Frame {
	var config struct {
		Name    string `json:"groupName"`
		Retries *int   `json:"retryMaxTimes"`
	}
	if err := json.Unmarshal(q.Body, &config); err != nil {
		return bad(wire.SystemError, "the group's body: %v", err)
	}
	if !validName(config.Name) || len(config.Name) > maxGroupName {
		return bad(wire.BadParameter, "The specified group: %s, contains illegal characters or is too long", config.Name)
	}
	g := b.groups[config.Name]
	if g == nil {
		g = newGroup()
		b.groups[config.Name] = g
	}
	if config.Retries != nil {
		g.retries = *config.Retries
	}
	return good()
}

// deleteGroup forgets a group and its offsets.
func (b *broker) deleteGroup(_ *conn, q *wire.Frame) *wire.Frame {
	delete(b.groups, q.Fields["groupName"])
	return good()
}

func (b *broker) brokerData() map[string]any {
	return map[string]any{"cluster": clusterName, "brokerName": brokerName, "brokerAddrs": map[string]string{"0": b.addr.String()}, "enableActingMaster": false}
}

// routeInfo is a topic's place, which is always here.
func (b *broker) routeInfo(_ *conn, q *wire.Frame) *wire.Frame {
	t := b.topics[q.Fields["topic"]]
	if t == nil {
		return bad(wire.TopicMissing, "No topic route info in name server for the topic: %s", q.Fields["topic"])
	}
	return goodBody(map[string]any{
		"brokerDatas":       []any{b.brokerData()},
		"filterServerTable": map[string]any{},
		"queueDatas":        []any{map[string]any{"brokerName": brokerName, "perm": t.perm, "readQueueNums": t.read, "writeQueueNums": t.write, "topicSysFlag": 0}},
	})
}

func (b *broker) clusterInfo(*conn, *wire.Frame) *wire.Frame {
	return goodBody(map[string]any{"brokerAddrTable": map[string]any{brokerName: b.brokerData()}, "clusterAddrTable": map[string]any{clusterName: []string{brokerName}}})
}

// runtimeInfo has no bytes to count: whatever is stored here is indexed.
func (b *broker) runtimeInfo(*conn, *wire.Frame) *wire.Frame {
	return goodBody(map[string]any{"table": map[string]string{"commitLogMaxOffset": "0", "dispatchBehindBytes": "0"}})
}
