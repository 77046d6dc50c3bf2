package jobs

import (
	"strings"
	"testing"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/units"
	"github.com/mqlab/mqlab/labs/explore/ledger/internal/requests"
	"github.com/mqlab/mqlab/labs/probe"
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

func TestErrorIsNoJob(t *testing.T) {
	t.Parallel()
	q := NewQueue()
	w := NewWorker(&q, nil)
	sent := Trial{First: true, Matcher: new(probe.Matcher)}
	answer := func(command, data string) {
		request := moment.Moment{Verb: moment.Send, Target: "redis", Text: command, Redis: true}
		w.JobsIn("redis", len(data), requests.Answer{Data: []byte(data), Request: request}, sent)
	}
	job, scheduled, nothing := strings.Repeat("j", 400), strings.Repeat("s", 970), "*-1\r\n"
	answer("BRPOP", job)
	answer("EVALSHA", "-NOSCRIPT No matching script. Please use EVAL.\r\n")
	WatchIdle(&q)
	answer("EVALSHA", ":1\r\n")
	for _, data := range []string{nothing, scheduled, nothing} {
		answer("BRPOP", data)
	}
	if !FollowUnnumbered(&q) || !strings.Contains(q.unnumbered.fetch.Request, "BRPOP") {
		t.Errorf("the fetch is %+v", q.unnumbered.fetch)
	}
}
