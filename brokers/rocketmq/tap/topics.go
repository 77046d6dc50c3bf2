package tap

import (
	"fmt"
	"slices"
	"strings"
	"sync"
)

// groupTopics follows which topics the members of each group read. RocketMQ divides the queues of a topic among all
// members, so a member that reads another topic leaves its share unread.
type groupTopics struct {
	mu     sync.Mutex
	latest map[string][]string // by group
}

// mismatch takes a heartbeat, and describes a group whose members disagree, or returns "". A member that has not
// subscribed to everything yet does not disagree.
func (g *groupTopics) mismatch(h *heartbeat) (remark string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.latest == nil {
		g.latest = map[string][]string{}
	}
	for _, c := range h.ConsumerDataSet {
		var topics []string
		for _, s := range c.SubscriptionDataSet {
			if !strings.HasPrefix(s.Topic, retryPrefix) {
				topics = append(topics, s.Topic)
			}
		}
		if earlier := g.latest[c.GroupName]; exceeds(topics, earlier) && exceeds(earlier, topics) {
			all := slices.Compact(slices.Sorted(slices.Values(slices.Concat(earlier, topics))))
			remark = fmt.Sprintf("the members of the group %s read different topics (%s), so some queues get no reader; "+
				"give each topic its own group", c.GroupName, strings.Join(all, ", "))
		}
		g.latest[c.GroupName] = topics
	}
	return remark
}

// exceeds reports whether a has a topic that b lacks.
func exceeds(a, b []string) bool {
	return slices.ContainsFunc(a, func(topic string) bool { return !slices.Contains(b, topic) })
}
