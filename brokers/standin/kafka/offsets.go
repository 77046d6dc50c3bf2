package kafka

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// newGroupOffsets answers an OffsetFetch for unknown groups as Kafka does: no partition has an offset.
// kfake would answer GROUP_ID_NOT_FOUND, and a consumer that assigns itself partitions would never fetch.
func (s *Server) newGroupOffsets(r kmsg.Request) (kmsg.Response, error, bool) {
	s.cluster.KeepControl()
	req := r.(*kmsg.OffsetFetchRequest)
	groups := req.Groups
	if len(groups) == 0 { // before version 8
		groups = []kmsg.OffsetFetchRequestGroup{{Group: req.Group}}
	}
	var known bool
	s.cluster.SleepControl(func() { // the cluster answers GroupInfo only while this function sleeps
		known = slices.ContainsFunc(groups, func(g kmsg.OffsetFetchRequestGroup) bool {
			return s.cluster.GroupInfo(g.Group) != nil
		})
	})
	if known {
		return nil, nil, false
	}
	return noOffsets(req), nil, true
}

func noOffsets(req *kmsg.OffsetFetchRequest) kmsg.Response {
	const none = -1
	res := req.ResponseKind().(*kmsg.OffsetFetchResponse)
	for _, t := range req.Topics {
		topic := kmsg.OffsetFetchResponseTopic{Topic: t.Topic}
		for _, p := range t.Partitions {
			topic.Partitions = append(topic.Partitions, kmsg.OffsetFetchResponseTopicPartition{
				Partition: p, Offset: none, LeaderEpoch: none, Metadata: new("")})
		}
		res.Topics = append(res.Topics, topic)
	}
	for _, g := range req.Groups {
		group := kmsg.OffsetFetchResponseGroup{Group: g.Group}
		for _, t := range g.Topics {
			topic := kmsg.OffsetFetchResponseGroupTopic{Topic: t.Topic, TopicID: t.TopicID}
			for _, p := range t.Partitions {
				topic.Partitions = append(topic.Partitions, kmsg.OffsetFetchResponseGroupTopicPartition{
					Partition: p, Offset: none, LeaderEpoch: none, Metadata: new("")})
			}
			group.Topics = append(group.Topics, topic)
		}
		res.Groups = append(res.Groups, group)
	}
	return res
}
