package jobs

import (
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/requests"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/work"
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

func TestAnUnknownJobIsOnlyAGuess(t *testing.T) {
	t.Parallel()
	var u unnumbered
	job := &work.Item{Message: &history.Message{Number: "7", Owed: 1}}
	for _, c := range []struct {
		data    string
		guessed bool
	}{{"crawl a1b2", false}, {"sweep c3d4", true}, {"crawl a1b2", false}} {
		numbers, guessed := u.identify([]byte(c.data), []*work.Item{job}, true)
		if !slices.Equal(numbers, []string{job.Number}) || guessed != c.guessed {
			t.Errorf("%q counts for %v; it is a guess: %t", c.data, numbers, guessed)
		}
		job.Owed = 0
	}
}

func TestAJobMayReturnThroughAnotherRequest(t *testing.T) {
	t.Parallel()
	u := unnumbered{fetch: units.Answer{Server: "redis", Request: "XREADGROUP", Size: 12}}
	u.jobs.Add("7", []byte("1700-0 row 3"))
	for _, c := range []struct {
		server, data string
		reads        bool
		want         []string
	}{
		{"redis", "0-0 1700-0 row 3", false, []string{"7"}},
		{"redis", "0-0 1700-0 row 3", true, nil},
		{"redis", "0-0 1800-0 row 4", false, nil},
		{"redis", "1700-0 3", false, nil},
		{"postgres", "0-0 1700-0 row 3", false, nil},
	} {
		claim := units.Answer{Server: c.server, Request: "XAUTOCLAIM", Size: len(c.data)}
		if got := u.returning(claim, moment.Moment{Reads: c.reads}, []byte(c.data)); !slices.Equal(got, c.want) {
			t.Errorf("%+v: got %v", c, got)
		}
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
