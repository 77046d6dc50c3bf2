package tap

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mqlab/mqlab/observe/wire"
)

// A fetch does not name its group, so the tap cannot tell two groups of a program apart in one topic. The members of
// another group therefore get no partition of the tested topic, as if a second replica had them all.

// standsAside reports whether a group must not read a topic, and tells the watcher that it wants to.
func (t *tap) standsAside(ctx context.Context, topic, group string) bool {
	if !wire.Untested(ctx, topic, group) {
		return false
	}
	t.watch.Subscribed(wire.Subscription{To: topic, By: group, Standby: true})
	wire.Remark(t.watch, "the group "+group+" also reads "+topic+", and gets no message in this test; --group "+group+" tests it")
	return true
}

// unassign changes an assignment of the classic protocol.
func (t *tap) unassign(ctx context.Context, group string, a *kmsg.SyncGroupResponse) {
	var assignment kmsg.ConsumerMemberAssignment
	if assignment.ReadFrom(a.MemberAssignment) != nil {
		return
	}
	before := len(assignment.Topics)
	assignment.Topics = slices.DeleteFunc(assignment.Topics, func(topic kmsg.ConsumerMemberAssignmentTopic) bool {
		return t.standsAside(ctx, topic.Topic, group)
	})
	if len(assignment.Topics) < before {
		a.MemberAssignment = assignment.AppendTo(nil)
	}
}

// unassignByID is unassign for the protocol of KIP-848.
func (t *tap) unassignByID(ctx context.Context, group string, a *kmsg.ConsumerGroupHeartbeatResponse) {
	if a.Assignment == nil {
		return
	}
	a.Assignment.Topics = slices.DeleteFunc(a.Assignment.Topics, func(topic kmsg.ConsumerGroupHeartbeatResponseAssignmentTopic) bool {
		t.mu.Lock()
		name := t.names[topic.TopicID]
		t.mu.Unlock()
		return t.standsAside(ctx, name, group)
	})
}
