package rocketmq

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/mqlab/mqlab/brokers"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

const (
	// scheduleTopic holds the delayed messages of all groups. Queue 0 is delay level 1.
	scheduleTopic = "SCHEDULE_TOPIC_XXXX"
	// toolsGroup is the group that every broker has for its tools.
	toolsGroup = "TOOLS_CONSUMER"
)

// inspector reads metrics over the remoting protocol.
type inspector struct {
	at brokers.Address
	s  *session
	// returned counts the nacked messages per retry topic.
	returned map[string]*tally
}

// tally is a running count and the next offset to scan in the schedule topic.
type tally struct{ next, count int64 }

// OpenInspector connects to the name server and a broker.
func (Driver) OpenInspector(ctx context.Context, at brokers.Address) (brokers.Inspector, error) {
	s, err := open(ctx, at, "")
	if err != nil {
		return nil, err
	}
	return &inspector{at: at, s: s, returned: map[string]*tally{}}, nil
}

// State reads each source topic before its target, so a moving message may be counted
// twice but is never missed. The broker counts only indexed messages; Send and Nack wait
// for indexing.
func (i *inspector) State(ctx context.Context, d brokers.Destination) (brokers.State, error) {
	start := time.Now()
	if err := i.reopen(ctx); err != nil {
		return brokers.State{}, err
	}
	st, err := i.state(ctx, onWire(d))
	if err != nil {
		return brokers.State{}, fmt.Errorf("inspect topic %s: %w", d.Topic, err)
	}
	st.Took = time.Since(start)
	return st, nil
}

// reopen reconnects if necessary: the servers close connections that are idle for two minutes.
func (i *inspector) reopen(ctx context.Context) error {
	if i.s.names.alive.Err() == nil && i.s.broker.alive.Err() == nil {
		return nil
	}
	s, err := open(ctx, i.at, "")
	if err != nil {
		return err
	}
	i.s.close()
	i.s = s
	return nil
}

func (i *inspector) state(ctx context.Context, n names) (brokers.State, error) {
	// Check the route, because the broker reports offsets even for unknown topics.
	if _, err := i.s.route(ctx, n.topic); err != nil {
		return brokers.State{}, err
	}
	committed, err := i.s.committed(ctx, n.group, n.topic)
	if err != nil {
		return brokers.State{}, err
	}
	again, err := i.s.committed(ctx, n.group, n.retry)
	if err != nil {
		return brokers.State{}, err
	}
	end, err := i.s.maxOffset(ctx, n.topic)
	if err != nil {
		return brokers.State{}, err
	}
	pending, err := i.pending(ctx, n, again)
	if err != nil {
		return brokers.State{}, err
	}
	ids, err := i.s.consumers(ctx, n.group)
	if err != nil {
		return brokers.State{}, err
	}
	lag, consumers := end, int64(len(ids))
	if committed != nil {
		lag -= *committed
	}
	return brokers.State{Left: lag + pending, Idle: consumers == 0, Figures: map[string]*int64{
		"end": &end, "committed": committed, "lag": &lag, "pending": &pending, "consumers": &consumers,
	}}, nil
}

// pending counts nacked messages that are not yet consumed: all nacks minus again, the
// group's offset in the retry topic. If the broker refuses a nack, the official client
// resends the message with a longer delay; that message counts only after reaching the
// retry topic.
func (i *inspector) pending(ctx context.Context, n names, again *int64) (int64, error) {
	returned, err := i.count(ctx, n)
	if err != nil {
		return 0, err
	}
	come, err := i.s.maxOffset(ctx, n.retry)
	if err != nil {
		return 0, err
	}
	returned = max(returned, come)
	if again != nil {
		returned -= *again
	}
	return returned, nil
}

// count counts the group's messages in the schedule topic, which also retains messages
// already released. The first scan starts at the time of the topic's first message, since
// no nack can be older. Later scans resume from there.
func (i *inspector) count(ctx context.Context, n names) (int64, error) {
	end, err := i.s.maxOffset(ctx, scheduleTopic)
	if err != nil {
		return 0, err
	}
	t := i.returned[n.retry]
	if t == nil {
		next, err := i.s.scheduleStart(ctx, n.topic)
		if err != nil {
			return 0, err
		}
		t = &tally{next: next}
		i.returned[n.retry] = t
	}
	for t.next < end {
		next, messages, err := i.s.pull(ctx, toolsGroup, scheduleTopic, 0, "*", t.next, false)
		if err != nil {
			return 0, err
		}
		for _, m := range messages {
			if m.Properties["REAL_TOPIC"] == n.retry {
				t.count++
			}
		}
		if next == t.next { // stored but not yet indexed
			if err := pause(ctx); err != nil {
				return 0, err
			}
		}
		t.next = next
	}
	return t.count, nil
}

// scheduleStart returns the offset in the schedule topic at the time of a topic's
// first message.
func (s *session) scheduleStart(ctx context.Context, topic string) (int64, error) {
	a, err := s.broker.ask(ctx, wire.EarliestTime, fields{"topic": topic, "queueId": "0"}, nil)
	if err != nil {
		return 0, err
	}
	since, err := strconv.ParseInt(a.Fields["timestamp"], 10, 64)
	if err != nil || since < 0 { // no message yet; some may arrive before the next call
		return s.maxOffset(ctx, scheduleTopic)
	}
	a, err = s.broker.ask(ctx, wire.SearchOffset, fields{"topic": scheduleTopic, "queueId": "0", "timestamp": strconv.FormatInt(since, 10)}, nil)
	if err != nil {
		return 0, err
	}
	return offset(a)
}

// pull reads a batch of messages with a tag from a queue and returns the
// next offset. With wait, the broker holds the request until a message arrives, for up to
// about 15 s.
func (s *session) pull(ctx context.Context, group, topic string, queue int, tag string, at int64, wait bool) (next int64, messages []wire.Message, err error) {
	ask, flags := s.broker.call, "4" // the request carries a subscription but no offset to commit
	if wait {
		ask, flags = s.broker.wait, "6"
	}
	a, err := ask(ctx, wire.PullMessage, fields{
		"consumerGroup": group, "topic": topic, "queueId": strconv.Itoa(queue), "queueOffset": strconv.FormatInt(at, 10), "maxMsgNums": "32",
		"sysFlag": flags, "commitOffset": "0", "suspendTimeoutMillis": "15000", "subscription": tag, "subVersion": "0", "expressionType": "TAG",
	}, nil)
	if err != nil {
		return 0, nil, err
	}
	switch a.Code {
	case wire.Success:
		messages, err = wire.Messages(a.Body)
	case wire.PullNotFound, wire.PullRetry, wire.PullMoved:
	default:
		return 0, nil, refused(a)
	}
	if err == nil {
		next, err = strconv.ParseInt(a.Fields["nextBeginOffset"], 10, 64)
	}
	if err != nil {
		return 0, nil, fmt.Errorf("read the answer to a pull: %w", err)
	}
	return next, messages, nil
}

// Close closes the connections.
func (i *inspector) Close() error {
	i.s.close()
	return nil
}
