package tap

import (
	"cmp"
	"context"
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/mqlab/mqlab/brokers/wire/remoting"
	"github.com/mqlab/mqlab/observe/wire"
)

// reading is a topic as a group reads it.
type reading struct{ topic, group string }

// heartbeat is the body of a Heartbeat.
type heartbeat struct {
	ClientID        string
	ProducerDataSet []struct{ GroupName string }
	ConsumerDataSet []struct {
		GroupName           string
		SubscriptionDataSet []struct{ Topic, SubString string }
	}
}

// beats follows a heartbeat. A member that joins beside another member may get no queue.
func (t *tap) beats(ctx context.Context, f *remoting.Frame) {
	var h heartbeat
	if json.Unmarshal(f.Body, &h) != nil {
		return
	}
	for _, p := range h.ProducerDataSet {
		if p.GroupName != "CLIENT_INNER_PRODUCER" {
			wire.MayPublish(t.watch, "")
		}
	}
	wire.Remark(t.watch, t.groups.mismatch(&h))
	_, paced := t.watch.(wire.Pacer)
	for _, c := range h.ConsumerDataSet {
		for _, s := range c.SubscriptionDataSet {
			r := reading{s.Topic, c.GroupName}
			if t.joins(ctx, r, h.ClientID, s.SubString) && paced && !strings.HasPrefix(r.topic, retryPrefix) {
				t.watch.Subscribed(wire.Subscription{To: r.topic, By: r.group,
					Filter: filter(s.SubString), Standby: true})
			}
		}
	}
}

// member is a client in a group.
type member struct {
	by     wire.Caller
	client string
	tags   string
}

// joins notes a member, and reports whether the member is new and has company.
func (t *tap) joins(ctx context.Context, r reading, client, tags string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	m := member{wire.CallerOf(ctx), client, tags}
	t.tags[r] = tags
	if slices.Contains(t.members[r], m) {
		return false
	}
	t.members[r] = append(slices.DeleteFunc(t.members[r], func(o member) bool { return o.client == client }), m)
	return len(t.members[r]) > 1
}

// filter returns a subscription's expression in a form that does not depend on the order of tags.
func filter(expression string) string {
	tags := strings.Split(expression, "||")
	for i := range tags {
		tags[i] = strings.TrimSpace(tags[i])
	}
	if slices.Sort(tags); tags[0] == "*" {
		return ""
	}
	return strings.Join(tags, " || ")
}

// announce reports a subscription when the instance has a position in all of its queues. The result
// is false until then.
func (t *tap) announce(ctx context.Context, f *remoting.Frame) bool {
	r := reading{f.Fields["topic"], f.Fields["consumerGroup"]}
	if t.announced[r] {
		return true
	}
	t.mu.Lock()
	queues, tags := t.queues[r.topic], cmp.Or(f.Fields["subscription"], t.tags[r])
	for _, m := range t.members[r] { // after a reconnect, a pull may precede the heartbeat
		if m.by.Instance() == wire.CallerOf(ctx).Instance() {
			tags = cmp.Or(tags, m.tags)
		}
	}
	t.mu.Unlock()
	if _, paced := t.watch.(wire.Pacer); paced && !t.offsets.Of(ctx).Gathered(r.topic, r.group+"/", queues) {
		return false
	}
	t.announced[r] = true
	t.watch.Subscribed(wire.Subscription{To: r.topic, By: r.group, Filter: filter(tags), Lease: consumeTimeout,
		Implicit: strings.HasPrefix(r.topic, retryPrefix)})
	return true
}

// consumeTimeout is the default time after which a client gives the message of a slow handler back.
const consumeTimeout = 15 * time.Minute

var readQueues = regexp.MustCompile(`"readQueueNums":(\d+)`)

// countQueues notes the size of a topic in a route.
func (p *program) countQueues(topic string, route []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if m := readQueues.FindSubmatch(route); m != nil {
		p.queues[topic], _ = strconv.Atoi(string(m[1])) // too many digits count as no size
	}
}
