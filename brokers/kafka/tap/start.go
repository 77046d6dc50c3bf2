package tap

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mqlab/mqlab/observe/wire"
)

// These methods follow the requests by which a consumer finds its starting offset.

// noOffset is the offset of a group that has never committed.
const noOffset = -1

func (p *program) hideCommits(topic string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.hidden, p.beginnings = topic, map[wire.Partition]int64{}
}

// groupOffsets notes which group reads a topic, and removes the offsets of the hidden topic.
func (p *program) groupOffsets(r *kmsg.OffsetFetchRequest, a *kmsg.OffsetFetchResponse) {
	p.mu.Lock()
	defer p.mu.Unlock()
	note := func(group string, at wire.Partition, offset *int64, epoch *int32) {
		if !slices.Contains(p.groups[at.Topic], group) {
			p.groups[at.Topic] = append(p.groups[at.Topic], group)
		}
		if p.hidden != "" && at.Topic == p.hidden {
			p.beginnings[at], *offset, *epoch = *offset, noOffset, noOffset
		}
	}
	for _, t := range a.Topics { // before version 8
		for i := range t.Partitions {
			x := &t.Partitions[i]
			note(r.Group, p.partition(t.Topic, [16]byte{}, x.Partition), &x.Offset, &x.LeaderEpoch)
		}
	}
	for _, g := range a.Groups {
		for _, t := range g.Topics {
			for i := range t.Partitions {
				x := &t.Partitions[i]
				note(g.Group, p.partition(t.Topic, t.TopicID, x.Partition), &x.Offset, &x.LeaderEpoch)
			}
		}
	}
}

// lookUp notes which end of a topic the program asks for.
func (p *program) lookUp(r *kmsg.ListOffsetsRequest) {
	const latest = -1
	for _, t := range r.Topics {
		for _, x := range t.Partitions {
			if x.Timestamp == latest {
				p.offsets.AskedLast.Store(true)
			} else {
				p.offsets.AskedFirst.Store(true)
			}
		}
	}
}

// topicOffsets lets the hidden topic begin at the group's true offsets.
func (p *program) topicOffsets(a *kmsg.ListOffsetsResponse) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, t := range a.Topics {
		for i := range t.Partitions {
			x := &t.Partitions[i]
			if first := p.beginnings[p.partition(t.Topic, [16]byte{}, x.Partition)]; x.Offset >= 0 && x.Offset < first {
				x.Offset, x.LeaderEpoch = first, noOffset
			}
		}
	}
}
