package ledger

import (
	"slices"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/units"
	"github.com/mqlab/mqlab/labs/explore/timing"
)

// unnumbered follows the jobs that do not show their numbers, because they hold only the ID of a row or are compressed.
type unnumbered struct {
	busy, idle []units.Answer // until the first job's number has come, and while the worker is watched
	watching   bool
	fetch      units.Answer // zero if jobs show their numbers
	jobs       units.Jobs
}

// WatchWorker notes that the first job is done.
func (r *Records) WatchWorker() { r.Queue.unnumbered.watching = true }

// FollowUnnumbered ends the watch. It reports whether the first job has come without its number, which the worker
// may have looked up on another server. From then on, jobs are recognized by the request that fetches them.
func (r *Records) FollowUnnumbered() bool {
	u := r.Queue.unnumbered
	fetch := units.Fetch(u.busy, u.idle)
	if fetch.Server == "" || fetch.Server == r.Queue.Server || u.fetch.Server != "" {
		return false
	}
	r.Queue = newQueue()
	r.Queue.Server, r.Queue.unnumbered.fetch = fetch.Server, fetch
	return true
}

// jobsIn returns the jobs that an answer delivers.
func (q *Queue) jobsIn(r *Records, m moment.Moment, data []byte, by *Instance) []string {
	u, asked := &q.unnumbered, by.decoder.exchangeOf(m)
	a := units.Answer{Server: m.Target, Request: asked.ToQueue(nil).Name(), Size: len(data), Waiting: asked.sent == 0}
	switch data = by.decoder.answer(m, data); {
	case u.fetch.Brings(a):
		return u.identify(r.Current, data)
	case u.fetch.Server != "":
		return nil
	case len(r.messages) != 1, asked.Encrypted > 0, asked.Upkeep, len(u.busy)+len(u.idle) > timing.LongestLine:
	case u.watching:
		u.idle = append(u.idle, a)
	case q.Server == "":
		u.busy = append(u.busy, a)
	}
	if q.Server != "" && m.Target != q.Server {
		return nil
	}
	return r.Matcher.FindEncoded(data)
}

// identify takes a job for one that has come before, or else for the oldest one that waits. A wrong guess can
// change a wait or a reason, but the verdict rests on the probes.
func (u *unnumbered) identify(t *Trial, data []byte) []string {
	waiting := slices.IndexFunc(t.Messages, func(m *Message) bool { return m.Owed > 0 })
	if known := u.jobs.Find(data); known != nil && (waiting < 0 || t.Kind != "") { // the baseline run shows what all jobs share
		return known
	}
	if waiting < 0 && len(t.Messages) == 0 {
		return nil
	} else if waiting < 0 { // a job may start further jobs
		return []string{t.Messages[len(t.Messages)-1].Number}
	}
	u.jobs.Add(t.Messages[waiting].Number, data)
	return []string{t.Messages[waiting].Number}
}
