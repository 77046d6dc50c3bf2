package records

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/jobs"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// worker takes the jobs of a queue that has no proxy.
type worker struct{ consumer }

func (worker) arm(s *strike, count int, p *history.Profile) {
	s.sent = nil // a held job would lose its lease
	if isBatch := s.trial.Kind != "" || count <= timing.Several; isBatch {
		s.adding = count
	}
	if s.trial.FaultKind() == fault.Kill {
		s.linger = timing.Linger(p)
	}
}

func (worker) inHand(r *Records) bool {
	return slices.ContainsFunc(r.Instances, func(i *Instance) bool { return i.InHand() && !i.Ended() })
}

func (worker) change(r Recorder, m moment.Moment, data []byte) (_ moment.Moment, poll bool) {
	by := r.By
	if r.produces(m, data) {
		return m, true
	}
	if by.worker.MayAskQueue(m) {
		if !by.Ready {
			r.ready(by)
			r.Note(by, "subscribed", "destination", m.Target)
		}
		by.Requests++
		if m, poll = by.worker.Asks(m, data, r.jobTrial()); poll && !m.Upkeep {
			by.decoder.NotePoll(m)
		}
	}
	for _, n := range m.Numbers {
		job := r.messages[n]
		job.job.Touched = r.now()
		job.Work.Readded = job.Work.Readded || m.Target == r.Queue.Server && !m.Reads
	}
	if !poll && by.worker.Progresses(m) {
		r.Moved = r.now()
	}
	return m, poll
}

func (r *Records) jobTrial() jobs.Trial {
	t := r.Current
	return jobs.Trial{
		Jobs: t.items(), Fed: t.Fed, First: len(r.messages) == 1, HasFault: t.Kind != "", Fetching: t.Fault.Halt.Fetching,
		Matcher: r.Matcher, Probed: r.config.Probed, Hide: r.config.Hide,
	}
}

func (worker) sever(t *target) {
	if t.at.Thread != 0 {
		t.instance.Process.Fail(t.at.Thread)
		return
	}
	t.cutBroker()
	t.records.Contact.Subscribed = true // the broker only takes the events
}

// Received takes data from a server, and returns the jobs that it delivers. The queue has let go of them,
// even if a fault strikes before the worker reads them.
func (r Recorder) Received(m moment.Moment, data []byte) (numbers []string) {
	q, by := &r.Queue, r.By
	q.Requests++
	if r.answersAPI(m) {
		r.Answered(m, data)
		return nil
	}
	r.producer.fetching = r.CallsProgram() && r.mayHaveJob()
	answer := r.Answered(m, data)
	isKnown := func(n string) bool {
		job := r.messages[n]
		isTakenAgain := job.trial.FaultKind() == fault.Overrun && job.trial.Struck() && job.fetch == fetchOf(answer.Request) // its handler is held
		return slices.Contains(by.handler.Hand, &job.work) && !isTakenAgain
	}
	numbers, guessed := by.worker.JobsIn(m.Target, len(data), answer, r.jobTrial())
	numbers = slices.DeleteFunc(numbers, isKnown)
	if len(numbers) == 0 {
		return nil
	}
	if canTruncate := !r.CallsProgram(); canTruncate && moment.ClosingBracket(data, numbers[0]) >= 0 {
		q.JSON = true
	}
	if q.Request == nil {
		q.Request = by.decoder.Words(m)
	}
	by.worker.GotJobsOn(m.Connection)
	r.Moved, by.Used = r.now(), true
	q.Server, q.Fetched = m.Target, r.Moved
	for _, n := range numbers {
		r.fetched(r.messages[n], data)
		if guessed {
			r.messages[n].Guessed++
		} else {
			r.messages[n].cameWith(answer.Request)
		}
	}
	return numbers
}

// cameWith takes the request whose answer has the job. Another one than the first may only list the job.
func (m *Message) cameWith(request moment.Moment) {
	fetch := fetchOf(request)
	if m.fetch == fetch {
		m.Work.Retaken++
	}
	m.fetch = cmp.Or(m.fetch, fetch)
}

func fetchOf(request moment.Moment) string {
	if !answersInTurn(request) {
		return "a push"
	}
	return fmt.Sprint(request.ToQueue(nil).Name(), request.Code)
}

func (r Recorder) fetched(m *Message, data []byte) {
	now, again := r.Queue.Fetched, m.Deliveries > 0
	if m.traffic.Body == nil {
		m.traffic.Body = jobs.Payload(data, m.Number)
	}
	if !again {
		r.Advanced, m.Settled = now, now
	} else if m.trial.Struck() {
		m.Redelivered = true
	}
	m.DeliveredIn = r.Current
	r.By.worker.Take(&m.job, &m.work, now)
	r.messages.noteEach([]string{m.Number}, r.By, "received", "redelivered", strconv.FormatBool(again))
}

// Rest notes that no instance works on a job. The result is false if a job has come since a delivery.
func (r *Records) Rest(delivery time.Time) bool {
	if r.Queue.Fetched.After(delivery) {
		return false
	}
	for _, i := range r.Instances {
		i.handler.Rest()
	}
	r.Advanced = r.now()
	return true
}

// Resting reports whether a worker has come to rest, and has had no job since. It needs the lock.
func (i *Instance) Resting() bool { return i.handler.Resting }

// Polled reports whether a worker has asked for a job. It needs the lock.
func (i *Instance) Polled() bool { return i.worker.Polled }

// Untouched reports whether no worker has got or mentioned a job since a time.
func (r *Records) Untouched(number string, since time.Time) bool {
	m := r.messages[number]
	return m != nil && m.job.Touched.Before(since)
}

// Concluded reports whether the worker has ended the job's latest delivery as in one, the line of a finished job.
func (m *Message) Concluded(one moment.Line) bool { return m.job.Concluded(one) }

// WatchWorker notes that the first job is done.
func (r *Records) WatchWorker() { jobs.WatchIdle(&r.Queue) }

// FollowUnnumbered ends the watch. It reports whether the first job has come without its number, which the worker
// may have looked up on another server. From then on, jobs are recognized by the request that fetches them.
func (r *Records) FollowUnnumbered() bool { return jobs.FollowUnnumbered(&r.Queue) }
