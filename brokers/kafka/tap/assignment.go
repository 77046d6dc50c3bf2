package tap

import (
	"context"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mqlab/mqlab/observe/wire"
)

// synced follows the assignment of a member in the classic protocol.
func (t *tap) synced(ctx context.Context, r *kmsg.SyncGroupRequest, a *kmsg.SyncGroupResponse) {
	var assignment kmsg.ConsumerMemberAssignment
	unreadable := len(a.MemberAssignment) > 0 && assignment.ReadFrom(a.MemberAssignment) != nil
	if a.ErrorCode != 0 || unreadable {
		return
	}
	var assigned []wire.Partition
	t.mu.Lock()
	for _, topic := range assignment.Topics {
		for _, number := range topic.Partitions {
			assigned = append(assigned, t.partition(topic.Topic, [16]byte{}, number))
		}
	}
	t.mu.Unlock()
	t.assign(ctx, r.MemberID, assigned)
	t.standBy(ctx, r.MemberID)
}

// reconciled follows the assignment of a member in the protocol of KIP-848.
func (t *tap) reconciled(
	ctx context.Context, r *kmsg.ConsumerGroupHeartbeatRequest, a *kmsg.ConsumerGroupHeartbeatResponse,
) {
	id := r.MemberID
	if a.MemberID != nil {
		id = *a.MemberID
	}
	t.join(ctx, r, id)
	if a.ErrorCode != 0 || a.Assignment == nil && r.MemberEpoch > 0 {
		return
	}
	var assigned []wire.Partition
	t.mu.Lock()
	if a.Assignment != nil {
		for _, topic := range a.Assignment.Topics {
			for _, number := range topic.Partitions {
				assigned = append(assigned, t.partition("", topic.TopicID, number))
			}
		}
	}
	t.mu.Unlock()
	t.assign(ctx, id, assigned)
	if r.MemberEpoch == 0 {
		t.standBy(ctx, id)
	}
}

// left follows a LeaveGroup.
func (t *tap) left(ctx context.Context, r *kmsg.LeaveGroupRequest) {
	t.assign(ctx, r.MemberID, nil)
	for _, m := range r.Members {
		t.assign(ctx, m.MemberID, nil)
	}
}

// assign notes the partitions of a member, and tells the offsets which partitions have moved.
func (p *program) assign(ctx context.Context, id string, assigned []wire.Partition) {
	p.mu.Lock()
	defer p.mu.Unlock()
	m := p.members[id]
	if m == nil {
		return
	}
	moved := slices.Concat(m.assigned, assigned)
	m.assigned, m.syncing = assigned, false
	owned, _ := p.assignment(ctx)
	for _, at := range moved {
		p.offsets.Of(ctx).Assign(at, slices.Contains(owned, at))
	}
}

// assignment returns the partitions of all members of an instance. syncing is set while a member
// waits for its partitions. The caller holds the lock.
func (p *program) assignment(ctx context.Context) (assigned []wire.Partition, syncing bool) {
	for _, m := range p.members {
		if m.by.Instance() == wire.CallerOf(ctx).Instance() {
			assigned, syncing = append(assigned, m.assigned...), syncing || m.syncing
		}
	}
	return assigned, syncing
}

// shares reports whether an instance reads only some of the partitions of a topic. A new partition counts only once
// the instance has a position in it.
func (p *program) shares(ctx context.Context) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	assigned, _ := p.assignment(ctx)
	owned := map[string]int{}
	for _, at := range assigned {
		if p.offsets.Of(ctx).Reads(at) {
			owned[at.Topic]++
		}
	}
	return slices.ContainsFunc(assigned, func(at wire.Partition) bool { return owned[at.Topic] < p.partitions[at.Topic] })
}

// standBy reports a member that has got no partition beside another instance.
func (t *tap) standBy(ctx context.Context, id string) {
	var idle member
	t.mu.Lock()
	if m := t.members[id]; m != nil && len(m.assigned) == 0 {
		beside := func(other *member) bool {
			return other.group == m.group && other.by.Instance() != wire.CallerOf(ctx).Instance()
		}
		if slices.ContainsFunc(slices.Collect(maps.Values(t.members)), beside) {
			idle = *m
		}
	}
	t.mu.Unlock()
	for _, topic := range idle.topics {
		t.watch.Subscribed(wire.Subscription{To: topic, By: idle.group, Standby: true})
	}
}

// positioned reports whether an instance has a position in all of its partitions of a topic. From
// then on the instance sees every new message of these partitions. The caller holds the lock.
func (t *tap) positioned(ctx context.Context, topic string) bool {
	if _, paced := t.watch.(wire.Pacer); !paced {
		n, _ := t.offsets.Read(topic)
		return n >= t.partitions[topic]
	}
	reader := t.offsets.Of(ctx)
	assigned, syncing := t.assignment(ctx)
	assigned = slices.DeleteFunc(assigned, func(at wire.Partition) bool { return at.Topic != topic })
	if len(assigned) == 0 || syncing {
		return reader.Gathered(topic, "", t.partitions[topic])
	}
	return !slices.ContainsFunc(assigned, func(at wire.Partition) bool { return !reader.Reads(at) })
}
