package jobs

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/requests"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/work"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Worker follows an instance that takes jobs.
type Worker struct {
	Polled bool // it has asked for a job, so its start is over

	queue   *Queue
	handler *work.Handler
	jobs    map[*work.Item]*Job // that the worker has fetched
	atWork  map[string]bool     // the connections whose transactions have mentioned a job
	seen    map[string]bool     // the changes since the start or the latest delivery
	asked   map[string]string   // by connection: the name of the latest request to the queue
}

// NewWorker returns the worker of a new instance.
func NewWorker(q *Queue, h *work.Handler) *Worker {
	return &Worker{
		queue: q, handler: h,
		jobs: map[*work.Item]*Job{}, atWork: map[string]bool{}, seen: map[string]bool{}, asked: map[string]string{},
	}
}

// Trial is what a worker must know of the test in progress.
type Trial struct {
	Jobs     []*work.Item
	Fed      int  // the index of the first job of the latest attempt
	First    bool // the test has sent a single job so far
	HasFault bool
	Fetching bool // the fault is to strike while a job is fetched
	Matcher  *probe.Matcher
	Probed   func(server string) bool
	Hide     func(string) string
}

// JobsIn returns the jobs in an answer, which has had size bytes on the wire. guessed is set if the answer has an
// unknown job, which counts for the latest of the test's jobs.
func (w *Worker) JobsIn(server string, size int, a requests.Answer, t Trial) (numbers []string, guessed bool) {
	u := &w.queue.unnumbered
	outline := units.Answer{Server: server, Request: a.Request.ToQueue(nil).Name(), Size: size, Waiting: a.Early}
	if u.brings(outline) {
		return u.identify(a.Data, t.Jobs, t.HasFault)
	}
	if u.active() {
		return u.returning(outline, a.Request, a.Data), false
	}
	if t.First && !isError(a) {
		u.sample(outline, a.Request, w.queue.Server != "")
	}
	if !w.queue.mayBeOn(server) {
		return nil, false
	}
	return t.Matcher.FindEncoded(a.Data), false
}

// isError also recognizes the error of a Redis script, which Answer.Error leaves out. An error is longer than the usual
// answer to a poll, and so could pass for a job.
func isError(a requests.Answer) bool {
	fromRedis := a.Request.Redis && bytes.HasPrefix(a.Data, []byte("-"))
	return fromRedis || a.Error != ""
}

// GotJobsOn notes that the latest request on a connection has brought jobs.
func (w *Worker) GotJobsOn(connection string) { w.queue.chores.learnFetch(w.asked[connection]) }

// Take notes the delivery of a job.
func (w *Worker) Take(j *Job, it *work.Item, now time.Time) {
	if it.Deliveries > 0 && j.fetcher != w { // within an instance, it may be the next job of a chain
		it.AttemptFailed()
	}
	it.Deliveries++
	it.Owed = max(0, it.Owed-1)
	*j = Job{Touched: now, fetcher: w, requests: map[string]bool{}}
	w.jobs[it] = j
	clear(w.seen)
	w.handler.Take(it, now)
	for _, held := range w.handler.Hand {
		held.Work.Crowded = len(w.handler.Hand) > 1
	}
}

// MayAskQueue reports whether a change is a request to a server that may have the queue.
func (w *Worker) MayAskQueue(m moment.Moment) bool {
	return m.Verb == moment.Send && w.queue.mayBeOn(m.Target)
}

// Asks notes such a request, and returns it as the line has it.
func (w *Worker) Asks(m moment.Moment, data []byte, t Trial) (_ moment.Moment, poll bool) {
	if m.Target != w.queue.Server {
		return m, false
	}
	m = m.ToQueue(data)
	if w.queue.unnumbered.active() && w.mayBeWork(m, t) {
		m.Chore = false
	}
	m = w.inTransaction(m)
	w.asked[m.Connection] = m.Name()
	w.Polled = w.Polled || w.queue.chores.asksForJob(m)
	for _, it := range w.handler.Hand {
		if job, fetched := w.jobs[it]; fetched { // otherwise it has come as a request
			job.requested(m, it.Number)
		}
	}
	switch {
	case !m.Chore:
		return m, false
	case w.handler.Resting:
		return m, w.restingChore(m, data, t)
	}
	return m, w.queue.chores.isPoll(m)
}

// mayBeWork reports whether a request without a number may be the work of a job, which goes to the queue's server too.
func (w *Worker) mayBeWork(m moment.Moment, t Trial) bool {
	if m.Reads || w.queue.chores.isPoll(m) {
		return false
	}
	return len(w.handler.Hand) > 0 && t.Probed(m.Target)
}

// restingChore notes a chore of a resting worker. A change that only a waiting job causes is a part of fetching it:
// the worker may have got the job's ID, and not yet its number. That is no poll if the fault aims at it.
func (w *Worker) restingChore(m moment.Moment, data []byte, t Trial) (poll bool) {
	q := w.queue
	jobWaits := slices.ContainsFunc(t.Jobs[t.Fed:], func(job *work.Item) bool { return job.Deliveries == 0 })
	if !t.HasFault {
		q.chores.learn(m, data, jobWaits)
	}
	if !jobWaits || !q.chores.unusual(m, data) {
		return true
	}
	q.Fetch = append(q.Fetch[:min(len(q.Fetch), timing.MostOfAKind)], m.Hidden(t.Hide))
	return !t.Fetching
}

// inTransaction takes a commit for work if its transaction has mentioned a job.
func (w *Worker) inTransaction(m moment.Moment) moment.Moment {
	switch {
	case m.Commits():
		if w.atWork[m.Connection] {
			m.Chore = false
		}
		delete(w.atWork, m.Connection)
	case m.Begins():
		delete(w.atWork, m.Connection)
	case m.Changes():
		w.atWork[m.Connection] = true
	}
	return m
}

// Progresses notes a change, and reports whether it is the first of its kind since the latest delivery.
func (w *Worker) Progresses(m moment.Moment) bool {
	if m.Log || w.handler.Resting {
		return false
	}
	name := m.Name() + "\n" + cmp.Or(m.Numbers...)
	if w.seen[name] || len(w.seen) >= timing.MostJobSteps {
		return false
	}
	w.seen[name] = true
	return true
}
