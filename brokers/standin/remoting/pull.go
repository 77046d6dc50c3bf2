package remoting

import (
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/brokers/internal/simclock"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// The bits of a pull's sysFlag.
const (
	pullCommits    = 1
	pullSuspends   = 2
	pullSubscribes = 4
)

const (
	maxTransfer = 256 << 10        // bytes per response, the real broker's default
	maxSuspend  = 20 * time.Second // the real broker's default
)

// pull is a request for messages, possibly suspended.
type pull struct {
	c     *conn
	q     *wire.Frame
	topic string
	queue int64
	from  int64
	timer *simclock.Timer // ends the suspension
}

// pullMessage returns the messages at an offset, or suspends the request until a message arrives.
func (b *broker) pullMessage(c *conn, q *wire.Frame) *wire.Frame {
	name, group, flags := q.Fields["topic"], q.Fields["consumerGroup"], q.Number("sysFlag")
	t, g := b.topics[name], b.groups[group]
	switch {
	case g == nil:
		return failure(wire.GroupMissing, "subscription group [%s] does not exist", group)
	case t == nil:
		return failure(wire.TopicMissing, "topic[%s] not exist, apply first please!", name)
	case t.perm&permRead == 0:
		return failure(wire.NoPermission, "the topic[%s] pulling message is forbidden", name)
	case q.Number("queueId") < 0 || q.Number("queueId") >= int64(t.read):
		return failure(wire.BadParameter, "queueId[%d] is illegal, topic:[%s] topicConfig.readQueueNums:[%d]", q.Number("queueId"), name, t.read)
	case q.Fields["expressionType"] != "" && q.Fields["expressionType"] != "TAG":
		return failure(wire.SystemError, "a filter in %s is not supported by mqlab's simulated broker",
			q.Fields["expressionType"])
	case flags&pullSubscribes == 0 && len(g.members) == 0:
		return failure(wire.NotSubscribed, "the consumer's group info not exist")
	}
	t.pulled = true
	p := &pull{c: c, q: q, topic: name, queue: q.Number("queueId"), from: q.Number("queueOffset")}
	if flags&pullCommits != 0 {
		g.commit(name, p.queue, q.Number("commitOffset"))
	}
	a := b.found(p)
	wait := min(time.Duration(q.Number("suspendTimeoutMillis"))*time.Millisecond, maxSuspend)
	maySuspend := flags&pullSuspends != 0 && wait > 0
	if a.Code != wire.PullNotFound || !maySuspend {
		return a
	}
	b.waiting = append(b.waiting, p)
	p.timer = b.clock.AfterFunc(wait, func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.release(func(o *pull) bool { return o == p })
	})
	return nil
}

// found builds the response to a pull from the current state.
func (b *broker) found(p *pull) *wire.Frame {
	messages := b.topics[p.topic].queue(p.queue)
	end := int64(len(messages))
	a := success("suggestWhichBrokerId", 0, "minOffset", 0, "maxOffset", end, "topicSysFlag", 0, "groupSysFlag", 0)
	next := p.from
	switch {
	case end == 0 && p.from == 0:
		a.Code, a.Remark = wire.PullNotFound, "NO_MESSAGE_IN_QUEUE"
	case p.from < 0:
		a.Code, a.Remark, next = wire.PullMoved, "OFFSET_TOO_SMALL", 0
	case p.from == end:
		a.Code, a.Remark = wire.PullNotFound, "OFFSET_OVERFLOW_ONE"
	case p.from > end:
		a.Code, a.Remark, next = wire.PullMoved, "OFFSET_OVERFLOW_BADLY", end
	default:
		a.Remark = "FOUND"
		if a.Body, next = b.batch(p, messages); a.Body == nil {
			a.Code, a.Remark = wire.PullRetry, "NO_MATCHED_MESSAGE"
		}
	}
	a.Fields["nextBeginOffset"] = success("", next).Fields[""]
	return a
}

// batch returns the next messages with a subscribed tag, and the offset after them. A pull
// without a subscription of its own gets the group's subscription.
func (b *broker) batch(p *pull, messages []*wire.Message) (body []byte, next int64) {
	expression := p.q.Fields["subscription"]
	if g := b.groups[p.q.Fields["consumerGroup"]]; g != nil && p.q.Number("sysFlag")&pullSubscribes == 0 {
		expression = g.reads[p.topic]
	}
	next, room := p.from, max(1, p.q.Number("maxMsgNums"))
	for _, m := range messages[p.from:] {
		if room == 0 || len(body) > 0 && len(body)+len(m.Body) > maxTransfer {
			break
		}
		if next++; matches(expression, m.Properties[propTags]) {
			body, room = m.Append(body), room-1
		}
	}
	return body, next
}

// matches reports whether a tag is in an expression such as `created || cancelled`.
func matches(expression, tag string) bool {
	return expression == "" || expression == "*" ||
		slices.ContainsFunc(strings.Split(expression, "||"), func(t string) bool { return strings.TrimSpace(t) == tag })
}

// release answers the suspended pulls that match the predicate.
func (b *broker) release(some func(*pull) bool) {
	b.waiting = slices.DeleteFunc(b.waiting, func(p *pull) bool {
		if !some(p) {
			return false
		}
		p.timer.Stop()
		p.c.answer(p.q, b.found(p))
		return true
	})
}

// queryMessage finds messages by key.
func (b *broker) queryMessage(_ *conn, q *wire.Frame) *wire.Frame {
	a := success()
	if t := b.topics[q.Fields["topic"]]; t != nil {
		for _, m := range slices.Concat(t.queues...) {
			if len(a.Body) < maxTransfer && slices.Contains(strings.Fields(m.Properties[propKeys]), q.Fields["key"]) {
				a.Body = m.Append(a.Body)
			}
		}
	}
	if len(a.Body) == 0 {
		return failure(wire.QueryNotFound, "can not find message, maybe time range not correct")
	}
	return a
}
