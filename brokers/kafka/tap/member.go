package tap

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/url"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mqlab/mqlab/brokers/wire/kafka"
	"github.com/mqlab/mqlab/observe/wire"
)

const (
	// byInstance is the first version of Heartbeat and LeaveGroup that knows static members. Every broker since
	// 2.4 serves that version.
	byInstance = 3
	// leaving is the epoch in the last heartbeat of a member.
	leaving = -1
)

// member is a consumer of the program.
type member struct {
	by       wire.Caller
	group    string
	topics   []string
	leave    kmsg.Request
	assigned []wire.Partition
	syncing  bool // the member has joined and waits for its assignment
	// poll is the member's max.poll.interval.ms, and session is its session.timeout.ms.
	poll, session time.Duration
}

func millis(n int32) time.Duration { return time.Duration(n) * time.Millisecond }

// subscription describes how a group reads a topic. The caller holds the lock.
func (p *program) subscription(topic, group string) wire.Subscription {
	s := wire.Subscription{To: topic, By: group}
	for _, m := range p.members {
		if m.group == group {
			s.Lease, s.Silence, s.Revocable = m.poll, m.session, true
		}
	}
	return s
}

// join notes a member under the ID that the member names or is given. A group also waits for
// a member that has only begun to join.
func (p *program) join(ctx context.Context, r kmsg.Request, id string) {
	if id == "" {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	m := cmp.Or(p.members[id], &member{})
	p.members[id], m.by = m, wire.CallerOf(ctx)
	switch r := r.(type) {
	case *kmsg.JoinGroupRequest:
		p.offsets.Joins.Add(1)
		leave := kmsg.NewPtrLeaveGroupRequest()
		leave.Group, leave.MemberID, leave.Members = r.Group, id, []kmsg.LeaveGroupRequestMember{{MemberID: id, InstanceID: r.InstanceID}}
		m.group, m.leave, m.topics = r.Group, leave, topicsOf(r)
		m.poll, m.session = millis(max(r.RebalanceTimeoutMillis, r.SessionTimeoutMillis)), millis(r.SessionTimeoutMillis)
	case *kmsg.ConsumerGroupHeartbeatRequest:
		if r.MemberEpoch == 0 {
			p.offsets.Joins.Add(1)
		}
		leave := kmsg.NewPtrConsumerGroupHeartbeatRequest()
		leave.Group, leave.MemberID, leave.MemberEpoch = r.Group, id, leaving
		m.poll = max(m.poll, millis(r.RebalanceTimeoutMillis)) // only the first heartbeat has the time
		if m.group, m.leave = r.Group, leave; r.SubscribedTopicNames != nil {
			m.topics = r.SubscribedTopicNames
		}
	case *kmsg.StreamsGroupHeartbeatRequest:
		leave := kmsg.NewPtrStreamsGroupHeartbeatRequest()
		leave.Group, leave.MemberID, leave.MemberEpoch = r.Group, id, leaving
		m.group, m.leave = r.Group, leave
	}
}

// topicsOf returns the topics of a consumer, or nil for a member of another kind.
func topicsOf(r *kmsg.JoinGroupRequest) []string {
	m := kmsg.NewConsumerMemberMetadata()
	if len(r.Protocols) == 0 || m.ReadFrom(r.Protocols[0].Metadata) != nil {
		return nil
	}
	return m.Topics
}

// joined reports a member that shares its topics with others, because that member may never fetch.
func (t *tap) joined(ctx context.Context, r *kmsg.JoinGroupRequest, a *kmsg.JoinGroupResponse) {
	t.join(ctx, r, a.MemberID)
	t.mu.Lock()
	if m := t.members[a.MemberID]; m != nil {
		m.syncing = a.ErrorCode == 0
	}
	t.mu.Unlock()
	if follows := a.ErrorCode == 0 && a.LeaderID != a.MemberID; !follows {
		return
	}
	for _, topic := range topicsOf(r) {
		t.watch.Subscribed(wire.Subscription{To: topic, By: r.Group, Standby: true})
	}
}

// heartbeat returns a heartbeat for the member that commits.
func heartbeat(r *kmsg.OffsetCommitRequest) kmsg.Request {
	h := kmsg.NewPtrHeartbeatRequest()
	h.Version, h.Group, h.Generation, h.MemberID, h.InstanceID = byInstance, r.Group, r.Generation, r.MemberID, r.InstanceID
	return h
}

// bury removes the members that are gone from their groups. Otherwise a group waits for their
// sessions to expire, which takes 45 s by default.
func (p *program) bury(ctx context.Context, broker *url.URL) (done string, err error) {
	p.mu.Lock()
	var members []member
	for id, m := range p.members {
		if m.by.Gone() {
			members = append(members, *m)
			delete(p.members, id)
		}
	}
	p.mu.Unlock()
	if len(members) == 0 {
		return "", nil
	}
	login, err := kafka.Login(broker)
	if err != nil {
		return "", err
	}
	cl, err := kgo.NewClient(kgo.SeedBrokers(broker.Host), kgo.DisableClientMetrics(), kgo.SASL(login...),
		kgo.Dialer(func(ctx context.Context, _, server string) (net.Conn, error) { return wire.Dial(ctx, broker, server) }))
	if err != nil {
		return "", fmt.Errorf("take the dead program out of its group: %w", err)
	}
	defer cl.Close()
	for _, m := range members {
		if err := m.remove(ctx, cl); err != nil {
			return "", fmt.Errorf("take the dead program out of group %s: %w", m.group, err)
		}
		done = fmt.Sprintf("%d member(s) taken out of group %s", len(members), m.group)
	}
	return done, nil
}

// remove tells the group's coordinator that the member has left. An error code in a response
// means that the member has left already, or that its session will have to expire.
func (m member) remove(ctx context.Context, cl *kgo.Client) error {
	found, err := (&kmsg.FindCoordinatorRequest{CoordinatorKey: m.group}).RequestWith(ctx, cl)
	if err == nil && found.ErrorCode == 0 {
		_, err = cl.Broker(int(found.NodeID)).RetriableRequest(ctx, m.leave)
	}
	return err
}
