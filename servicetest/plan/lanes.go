package plan

import (
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Lane returns the partition of a message in a batch. Half of the batch shares the first partition,
// so that the commit of a later message can pass an earlier message. The other messages show a
// commit that covers too many partitions.
func Lane(p *history.Profile, i int) int {
	all := max(1, p.Subscription.Partitions)
	return [timing.Several]int{0, 0, 0, all / 2, all / 2, all - 1}[i%timing.Several]
}

// PartitionsOfABatch returns how many partitions get the messages of a batch.
func PartitionsOfABatch(p *history.Profile) int {
	used := map[int]bool{}
	for i := range timing.Several {
		used[Lane(p, i)] = true
	}
	return len(used)
}
