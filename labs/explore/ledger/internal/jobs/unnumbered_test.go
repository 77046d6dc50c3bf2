package jobs

import (
	"testing"

	"github.com/mqlab/mqlab/internal/units"
)

func TestScheduledJobsDoNotHideTheQueue(t *testing.T) {
	t.Parallel()
	pop := func(size int) units.Answer { return units.Answer{Server: "redis", Request: "BRPOP", Size: size} }
	q := NewQueue()
	q.Server, q.unnumbered.busy, q.unnumbered.idle = "postgres", []units.Answer{pop(400)}, []units.Answer{pop(3), pop(970), pop(3)}
	if !FollowUnnumbered(&q) || !q.unnumbered.brings(pop(410)) || q.unnumbered.brings(pop(970)) {
		t.Errorf("the queue is %+v", q)
	}
}
