package kafka

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mqlab/mqlab/brokers"
)

type member struct {
	id, instance string
	next         bool // the member uses the KIP-848 protocol
}

// members lists the group's members under either protocol. A missing group has none.
func (s *session) members(ctx context.Context, d brokers.Destination) ([]member, error) {
	group := d.OnWire(d.Readers())
	gs, err := s.admin.DescribeGroups(ctx, group)
	if err != nil {
		return nil, fmt.Errorf("ask for group %s: %w", d.Readers(), s.reason(ctx, err))
	}
	g := gs[group]
	if g.Err != nil && !noGroup(g.Err) {
		return nil, fmt.Errorf("ask for group %s: %w", d.Readers(), s.reason(ctx, g.Err))
	}
	var ms []member
	for _, m := range g.Members {
		ms = append(ms, member{id: m.MemberID, instance: text(m.InstanceID)})
	}
	if len(ms) > 0 { // a KIP-848 group appears empty here
		return ms, nil
	}
	cs, err := s.admin.DescribeConsumerGroups(ctx, group)
	if err != nil {
		return nil, fmt.Errorf("ask for group %s: %w", d.Readers(), s.reason(ctx, err))
	}
	c := cs[group]
	if c.Err != nil && !noGroup(c.Err) {
		return nil, fmt.Errorf("ask for group %s: %w", d.Readers(), s.reason(ctx, c.Err))
	}
	for _, m := range c.Members {
		ms = append(ms, member{id: m.MemberID, instance: text(m.InstanceID), next: true})
	}
	return ms, nil
}

// noGroup reports whether err means that the group is missing or uses the other protocol.
func noGroup(err error) bool {
	return errors.Is(err, kerr.GroupIDNotFound) || errors.Is(err, kerr.UnsupportedVersion)
}

func text(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}

// removeGroup deletes the group. Kafka deletes only empty groups, so static and crashed
// members are removed first.
func (s *session) removeGroup(ctx context.Context, d brokers.Destination) error {
	if err := s.removeMembers(ctx, d); err != nil {
		return err
	}
	group := d.OnWire(d.Readers())
	for {
		res, err := s.admin.DeleteGroup(ctx, group)
		if err == nil {
			err = res.Err
		}
		switch {
		case err == nil, errors.Is(err, kerr.GroupIDNotFound):
			return nil
		case !errors.Is(err, kerr.NonEmptyGroup) || ctx.Err() != nil:
			return fmt.Errorf("delete group %s: %w", d.Readers(), s.reason(ctx, err))
		}
		select { // the broker removes a member shortly after responding
		case <-ctx.Done():
		case <-time.After(pollInterval):
		}
	}
}

func (s *session) removeMembers(ctx context.Context, d brokers.Destination) error {
	ms, err := s.members(ctx, d)
	if err != nil {
		return err
	}
	for _, m := range ms {
		if err := s.removeMember(ctx, d.OnWire(d.Readers()), m); err != nil {
			return fmt.Errorf("remove a member of group %s: %w", d.Readers(), s.reason(ctx, err))
		}
	}
	return nil
}

// removeMember leaves the group on behalf of m, with LeaveGroup or, under KIP-848, a
// heartbeat with epoch -1.
func (s *session) removeMember(ctx context.Context, group string, m member) error {
	if m.next {
		req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
		req.Group, req.MemberID, req.MemberEpoch = group, m.id, -1
		res, err := req.RequestWith(ctx, s.client)
		if err == nil {
			err = kerr.ErrorForCode(res.ErrorCode)
		}
		return ignore(err, kerr.UnknownMemberID, kerr.GroupIDNotFound)
	}
	req := kmsg.NewPtrLeaveGroupRequest()
	req.Group = group
	leaving := kmsg.NewLeaveGroupRequestMember()
	leaving.MemberID = m.id
	if m.instance != "" {
		leaving.MemberID, leaving.InstanceID = "", &m.instance
	}
	req.Members = append(req.Members, leaving)
	req.MemberID = m.id // before version 3
	res, err := req.RequestWith(ctx, s.client)
	if err == nil {
		err = kerr.ErrorForCode(res.ErrorCode)
	}
	if err == nil && len(res.Members) > 0 {
		err = kerr.ErrorForCode(res.Members[0].ErrorCode)
	}
	return ignore(err, kerr.UnknownMemberID, kerr.GroupIDNotFound)
}

// ignore returns nil if err matches any of the given errors, and err otherwise.
func ignore(err error, those ...error) error {
	for _, e := range those {
		if errors.Is(err, e) {
			return nil
		}
	}
	return err
}
