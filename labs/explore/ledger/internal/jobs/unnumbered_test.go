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

func TestFetchIsFoundAmongOtherAnswersThatVary(t *testing.T) {
	t.Parallel()
	pop := func(size int) units.Answer { return units.Answer{Server: "redis", Request: "BRPOP", Size: size} }
	script := func(size int) units.Answer { return units.Answer{Server: "redis", Request: "EVALSHA", Size: size} }
	for name, c := range map[string]struct{ busy, idle []units.Answer }{
		"an unknown script beside scheduled jobs": {[]units.Answer{pop(400), script(48)}, []units.Answer{pop(3), pop(970), pop(3), script(4)}},
		"a script whose answer is sometimes long": {[]units.Answer{pop(400), script(900)}, []units.Answer{pop(3), script(4), script(900), script(4)}},
	} {
		q := NewQueue()
		q.Server, q.unnumbered.busy, q.unnumbered.idle = "postgres", c.busy, c.idle
		if !FollowUnnumbered(&q) || !q.unnumbered.brings(pop(400)) {
			t.Errorf("%s: the fetch is %+v", name, q.unnumbered.fetch)
		}
	}
}
