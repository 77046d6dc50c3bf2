package ledger

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"time"
	"unicode"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/explore/timing"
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

	idle  map[string]bool // the shapes of a worker's chores while no job waits
	polls map[string]bool // the chores of a worker without a job

	unnumbered unnumbered
}

func newQueue() Queue {
	return Queue{idle: map[string]bool{}, polls: map[string]bool{}}
}

// Received is called by the tracer before the program gets data from a server.
func (w Watcher) Received(ctx context.Context, m moment.Moment, data []byte) {
	numbers := Read(w.ledger, func(r *Records) []string {
		r.Queue.Requests++
		inHand := func(n string) bool { return slices.Contains(w.by(r).desk.hand, r.messages[n]) }
		return slices.DeleteFunc(r.Queue.jobsIn(r, m, data, w.by(r)), inHand)
	})
	if len(numbers) == 0 {
		return
	}
	w.ledger.With(func(r *Records) { // the queue has let go of the jobs, even if a fault strikes
		r.Queue.JSON = r.Queue.JSON || moment.ClosingBracket(data, numbers[0]) >= 0
		if r.Queue.Request == nil {
			r.Queue.Request = w.by(r).decoder.exchangeOf(m).words()
		}
		for _, n := range numbers {
			if job := r.messages[n]; job.body == nil {
				job.body = payload(data, n)
			}
		}
		r.Queue.fetched(r, m.Target, numbers, w.by(r))
	})
	delivery := moment.Moment{Verb: moment.Delivery, Numbers: numbers}
	w.pass(ctx, delivery, func(*Records, *Instance) error { return nil }) //nolint:errcheck // a killed thread does not continue
}

// payload returns the line of an answer that has a job's number, or only its JSON object.
func payload(data []byte, number string) []byte {
	at := bytes.Index(data, []byte(number))
	if at < 0 {
		return nil
	}
	if end := moment.ClosingBracket(data, number); end >= 0 && data[end] == '}' {
		return bytes.Clone(data[bytes.LastIndexAny(data[:at], "{[") : end+1])
	}
	line := data[bytes.LastIndexFunc(data[:at], unicode.IsControl)+1:]
	return bytes.Clone(bytes.FieldsFunc(line, unicode.IsControl)[0])
}

func (q *Queue) fetched(r *Records, server string, numbers []string, by *Instance) {
	now := r.config.Clock.Now()
	q.Server, q.Fetched, r.Moved = server, now, now
	by.Used, by.desk.seen = true, map[string]bool{}
	for _, n := range numbers {
		m, again := r.messages[n], "false"
		if m.Deliveries == 0 {
			r.Advanced, m.Settled = now, now
		} else {
			again, m.Redelivered = "true", m.Redelivered || m.trial.Struck()
		}
		if m.Deliveries > 0 && m.trace.fetcher != by { // within an instance, it may be the next job of a chain
			m.attemptFailed()
		}
		m.Deliveries, m.Owed, m.DeliveredIn = m.Deliveries+1, max(0, m.Owed-1), r.Current
		m.trace.requests, m.trace.touched, m.trace.fetcher = map[string]bool{}, now, by
		by.desk.take(m, now)
		r.messages.noteEach([]string{n}, by, "received", "redelivered", again)
	}
	for _, m := range by.desk.hand {
		m.Work.Crowded = len(by.desk.hand) > 1
	}
}

// ofWorker notes a change by the worker of a job queue, and returns the change as the line has it.
// poll is set for a request that the worker also makes without a job.
func (q *Queue) ofWorker(r *Records, m moment.Moment, data []byte, by *Instance) (_ moment.Moment, poll bool) {
	d := &by.desk
	if m.Verb == moment.Send && m.Target == cmp.Or(q.Server, m.Target) {
		if !by.Ready {
			r.ready(by)
			r.Note(by, "subscribed", "destination", m.Target)
		}
		by.Requests++
	}
	if m.Verb == moment.Send && m.Target == q.Server {
		m = d.inTransaction(q.toServerOfQueue(r, m, data, d))
		poll = q.toQueue(r, m, data, by)
	}
	for _, n := range m.Numbers {
		r.messages[n].trace.touched = r.config.Clock.Now()
	}
	name := m.Name() + "\n" + cmp.Or(append(m.Numbers, "")...)
	if !d.resting && !d.seen[name] && !poll && !m.Log && len(d.seen) < timing.MostJobSteps {
		d.seen[name], r.Moved = true, r.config.Clock.Now()
	}
	return m, poll
}

// toServerOfQueue is Moment.ToQueue. If jobs show no numbers and the work goes to the queue's server too, any
// change may be that work.
func (q *Queue) toServerOfQueue(r *Records, m moment.Moment, data []byte, d *desk) moment.Moment {
	m = m.ToQueue(data)
	if q.unnumbered.fetch.Server != "" && len(d.hand) > 0 && !m.Reads && !q.polls[m.Name()] && r.config.Probed(m.Target) {
		m.Chore = false
	}
	return m
}

// inTransaction takes a commit for work if its transaction has mentioned a job.
func (d *desk) inTransaction(m moment.Moment) moment.Moment {
	switch {
	case m.Commits():
		m.Chore = m.Chore && !d.atWork[m.Connection]
		delete(d.atWork, m.Connection)
	case m.Begins():
		delete(d.atWork, m.Connection)
	case m.Changes():
		d.atWork[m.Connection] = true
	}
	return m
}

// toQueue notes a request to the queue's server, and reports whether the request is a poll.
func (q *Queue) toQueue(r *Records, m moment.Moment, data []byte, by *Instance) (poll bool) {
	name := m.Name()
	if m.Chore && by.desk.resting && r.Current.Kind == "" && len(q.polls) < timing.MostJobSteps {
		q.polls[name] = true
	}
	for _, job := range by.desk.hand {
		if len(job.trace.requests) < timing.MostJobSteps && (m.Chore || slices.Contains(m.Numbers, job.Number)) {
			job.trace.requests[name] = m.Chore
		}
	}
	if m.Chore && by.desk.resting {
		fetches := q.noteRestingChore(r, m, data)
		return !fetches || !r.Current.Fault.Halt.Fetching
	}
	return m.Chore && q.polls[name]
}

// noteRestingChore reports whether a chore of a resting worker is a change that only a waiting job causes.
// The worker may have got the job's ID, and not yet its number.
func (q *Queue) noteRestingChore(r *Records, m moment.Moment, data []byte) (fetches bool) {
	t, shape := r.Current, moment.Shape(data)
	switch {
	case m.Reads || m.Provisional || q.idle[shape]:
	case slices.ContainsFunc(t.Messages[t.Fed:], func(job *Message) bool { return job.Deliveries == 0 }):
		q.Fetch = append(q.Fetch[:min(len(q.Fetch), timing.MostOfAKind)], m.Hidden(r.config.Hide))
		return true
	case t.Kind == "" && len(q.idle) < timing.MostJobSteps:
		q.idle[shape] = true
	}
	return false
}

// Rest notes that no instance works on a job. The result is false if a job has come since a delivery.
func (r *Records) Rest(delivery time.Time) bool {
	if r.Queue.Fetched.After(delivery) {
		return false
	}
	for _, i := range r.Instances {
		for _, m := range i.desk.hand {
			m.Work.Orphaned = i.Ended()
		}
		i.desk.hand, i.desk.focus, i.desk.resting = nil, nil, true
	}
	r.Advanced = r.config.Clock.Now()
	return true
}

// Resting reports whether a worker has come to rest, and has had no job since. It needs the lock.
func (i *Instance) Resting() bool { return i.desk.resting }

// Concluded reports whether the worker has ended the latest delivery of a job as it ends a finished
// job: with the same last chores, and without storing the job in the queue again. one is the line of
// a finished job. Concluded needs the lock.
func (m *Message) Concluded(one moment.Line) bool {
	if m.trace.requests == nil { // no queue has delivered it
		return false
	}
	usual, last := map[string]bool{}, 0
	for i, o := range one {
		if usual[o.Name()] = true; o.Changes() {
			last = i + 1
		}
	}
	for name, chore := range m.trace.requests {
		if !chore && !usual[name] {
			return false
		}
	}
	return !slices.ContainsFunc(one[last:], func(o moment.Moment) bool {
		return o.Chore && !m.trace.requests[o.Name()]
	})
}

// Untouched reports whether no worker has got or mentioned a job since a time.
func (r *Records) Untouched(number string, since time.Time) bool {
	m := r.messages[number]
	return m != nil && m.trace.touched.Before(since)
}
