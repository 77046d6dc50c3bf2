package jobs

import (
	"maps"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Queue is what the tracer has seen of a job queue. No request is known to be the ack, so a job
// stays in the worker's hand until the worker rests.
type Queue struct {
	Server   string      // has delivered the first job
	JSON     bool        // a job had its number in JSON
	Fetched  time.Time   // when the latest delivery came
	Requests int         // counts the requests to all servers, and their answers
	Request  []string    // the statements and the arguments of the request that has brought the first job
	Fetch    moment.Line // the changes before the latest delivery; see history.Jobs

	chores     chores
	unnumbered unnumbered
}

// NewQueue returns a queue of which nothing is known.
func NewQueue() Queue {
	return Queue{chores: chores{polls: map[string]bool{}, idle: map[string]bool{}}}
}

// Knowledge is what a run has learned about a worker and its queue. For the fields, see Queue, chores and unnumbered.
type Knowledge struct {
	Server       string
	JSON         bool
	Request      []string
	Polls, Idle  map[string]bool
	PollForJob   string
	Unnumbered   units.Answer
	Scheduled    []units.Answer
	SharedTokens []string // see units.Jobs
}

// KnowledgeOf returns what a finished run has learned.
func KnowledgeOf(q *Queue) Knowledge {
	return Knowledge{
		Server: q.Server, JSON: q.JSON, Request: q.Request, Polls: q.chores.polls, Idle: q.chores.idle, PollForJob: q.chores.fetch,
		Unnumbered: q.unnumbered.fetch, Scheduled: q.unnumbered.scheduled, SharedTokens: q.unnumbered.jobs.SharedTokens(),
	}
}

// Known returns the queue as another run of the same worker finds it.
func Known(k Knowledge) Queue {
	q := NewQueue()
	q.Server, q.JSON, q.Request, q.chores.fetch = k.Server, k.JSON, k.Request, k.PollForJob
	maps.Copy(q.chores.polls, k.Polls)
	maps.Copy(q.chores.idle, k.Idle)
	q.unnumbered = unnumbered{fetch: k.Unnumbered, scheduled: k.Scheduled, jobs: units.JobsSharing(k.SharedTokens)}
	return q
}

// mayBeOn reports whether a server has the queue. Before the first job, any server may.
func (q *Queue) mayBeOn(server string) bool { return q.Server == "" || q.Server == server }

// chores knows what a worker does without a job.
type chores struct {
	polls map[string]bool // the names of a resting worker's chores
	idle  map[string]bool // the shapes of those that are changes, while no job waits
	fetch string          // the first poll that has brought a job
}

// isPoll reports whether a resting worker makes a request too.
func (c *chores) isPoll(m moment.Moment) bool { return c.polls[m.Name()] }

// asksForJob reports whether a request is the poll that brings jobs. Other polls can come early in a start: a resting
// worker that reconnects also logs in. If no poll has brought a job, as when it brings only an ID, any poll counts.
func (c *chores) asksForJob(m moment.Moment) bool {
	if c.fetch == "" {
		return c.isPoll(m)
	}
	return m.Name() == c.fetch
}

// learnFetch takes the name of a request that has brought a job.
func (c *chores) learnFetch(name string) {
	if c.fetch == "" && c.polls[name] {
		c.fetch = name
	}
}

// learn takes a chore of a resting worker in a trial without a fault.
func (c *chores) learn(m moment.Moment, data []byte, jobWaits bool) {
	if len(c.polls) < timing.MostJobSteps {
		c.polls[m.Name()] = true
	}
	if jobWaits {
		return
	}
	if c.unusual(m, data) && len(c.idle) < timing.MostJobSteps {
		c.idle[moment.Shape(data)] = true
	}
}

// unusual reports whether a chore is a change that the worker has not made while its queue was empty.
func (c *chores) unusual(m moment.Moment, data []byte) bool {
	if m.Reads || m.Provisional {
		return false
	}
	return !c.idle[moment.Shape(data)]
}
