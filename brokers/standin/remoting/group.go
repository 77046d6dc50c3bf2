package remoting

import (
	"encoding/json"
	"maps"
	"slices"

	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// group is a subscription group with its members and offsets.
type group struct {
	retries int // retries before a message is dead-lettered
	members map[string]*member
	reads   map[string]string          // tag filters by topic; the latest member's filters apply to the whole group
	offsets map[string]map[int64]int64 // by topic and queue
}

func newGroup() *group {
	return &group{retries: 16, members: map[string]*member{}, offsets: map[string]map[int64]int64{}}
}

type member struct {
	c     *conn
	reads map[string]string // tag filters by topic
}

func (g *group) commit(topic string, queue, offset int64) {
	if g.offsets[topic] == nil {
		g.offsets[topic] = map[int64]int64{}
	}
	g.offsets[topic][queue] = offset
}

// leave removes members and reports whether there were any.
func (g *group) leave(is func(*member) bool) bool {
	before := len(g.members)
	maps.DeleteFunc(g.members, func(_ string, m *member) bool { return is(m) })
	return len(g.members) != before
}

// notify tells the members to rebalance.
func (g *group) notify(name string) {
	for _, m := range g.members {
		m.c.send(&wire.Frame{Code: wire.ConsumersChanged, Flag: wire.OneWay, Fields: map[string]string{"consumerGroup": name}})
	}
}

// heartbeat registers a client's group memberships. A missing group and its retry topic
// are created, as on the real broker by default.
func (b *broker) heartbeat(c *conn, q *wire.Frame) *wire.Frame {
	var beat struct {
		Client    string `json:"clientID"`
		Producers []struct {
			Group string `json:"groupName"`
		} `json:"producerDataSet"`
		Consumers []struct {
			Group         string `json:"groupName"`
			Subscriptions []struct {
				Topic string `json:"topic"`
				Tags  string `json:"subString"`
			} `json:"subscriptionDataSet"`
		} `json:"consumerDataSet"`
	}
	if err := json.Unmarshal(q.Body, &beat); err != nil {
		return failure(wire.SystemError, "parse the heartbeat: %v", err)
	}
	for _, p := range beat.Producers {
		if !slices.Contains(b.senders[p.Group], c) {
			b.senders[p.Group] = append(b.senders[p.Group], c)
		}
	}
	for _, d := range beat.Consumers {
		g := b.groups[d.Group]
		if g == nil {
			g = newGroup()
			b.groups[d.Group] = g
		}
		b.ensureTopic(retryPrefix + d.Group)
		m := &member{c: c, reads: map[string]string{}}
		for _, s := range d.Subscriptions {
			m.reads[s.Topic] = s.Tags
		}
		old := g.members[beat.Client]
		g.members[beat.Client], g.reads = m, m.reads
		changed := old == nil || old.c != c || !maps.Equal(old.reads, m.reads)
		if changed {
			g.notify(d.Group)
		}
	}
	return success()
}

// unregister removes a member, but only at the request of the member's own connection.
func (b *broker) unregister(c *conn, q *wire.Frame) *wire.Frame {
	name, client := q.Fields["consumerGroup"], q.Fields["clientID"]
	g := b.groups[name]
	isMember := g != nil && g.members[client] != nil
	if isMember && g.members[client].c == c {
		delete(g.members, client)
		g.notify(name)
	}
	return success()
}

func (b *broker) consumerList(_ *conn, q *wire.Frame) *wire.Frame {
	g := b.groups[q.Fields["consumerGroup"]]
	if g == nil || len(g.members) == 0 {
		return failure(wire.SystemError, "no consumer for this group, %s", q.Fields["consumerGroup"])
	}
	return successBody(map[string]any{"consumerIdList": slices.Sorted(maps.Keys(g.members))})
}

// connections returns a group's members and subscriptions.
func (b *broker) connections(_ *conn, q *wire.Frame) *wire.Frame {
	g := b.groups[q.Fields["consumerGroup"]]
	if g == nil || len(g.members) == 0 {
		return failure(wire.NotOnline, "the consumer group[%s] not online", q.Fields["consumerGroup"])
	}
	members, reads := []any{}, map[string]any{}
	for _, id := range slices.Sorted(maps.Keys(g.members)) {
		members = append(members, map[string]any{"clientId": id, "clientAddr": g.members[id].c.nc.RemoteAddr().String(), "language": "OTHER", "version": 0})
	}
	for topic, tags := range g.reads {
		reads[topic] = map[string]any{"topic": topic, "subString": tags, "expressionType": "TAG"}
	}
	return successBody(map[string]any{"connectionSet": members, "subscriptionTable": reads})
}
