package jobs

import (
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/work"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// unnumbered follows the jobs that do not show their numbers, because they hold only the ID of a row or are compressed.
// The zero value takes all jobs for numbered.
type unnumbered struct {
	busy, idle []units.Answer // until the first job's number has come, and while the worker is watched
	watching   bool
	fetch      units.Answer   // zero if jobs show their numbers
	scheduled  []units.Answer // have brought the jobs that come without the test
	jobs       units.Jobs
}

// sample takes an answer from the time of the first job. numberSeen is set once that job's number has come.
func (u *unnumbered) sample(a units.Answer, request moment.Moment, numberSeen bool) {
	if request.Encrypted > 0 || request.Upkeep {
		return
	}
	if len(u.busy)+len(u.idle) > timing.LongestLine {
		return
	}
	if u.watching {
		u.idle = append(u.idle, a)
	} else if !numberSeen {
		u.busy = append(u.busy, a)
	}
}

// active reports whether jobs are recognized by the request that fetches them.
func (u *unnumbered) active() bool { return u.fetch.Server != "" }

// brings reports whether an answer may have one of the test's jobs.
func (u *unnumbered) brings(a units.Answer) bool {
	isScheduled := slices.ContainsFunc(u.scheduled, func(o units.Answer) bool { return o.Request == a.Request && o.Size == a.Size })
	return u.fetch.Brings(a) && !isScheduled
}

// returning finds the known jobs that a request other than the usual fetch has claimed, such as expired ones. A read only
// lists jobs, and an answer that is shorter than a job may contain the same ID by chance.
func (u *unnumbered) returning(a units.Answer, request moment.Moment, data []byte) []string {
	mayClaim := a.Server == u.fetch.Server && a.Request != u.fetch.Request && !request.Reads
	if !mayClaim || a.Size < u.fetch.Size {
		return nil
	}
	return u.jobs.Find(data)
}

// identify matches a job to one that has come before, or else to the oldest one that waits. For any other job, it guesses
// that the latest one has started it. Such a guess must not count as a job that keeps coming back.
// sent holds the jobs of the current trial.
func (u *unnumbered) identify(data []byte, sent []*work.Item, hasFault bool) (numbers []string, guessed bool) {
	waiting := slices.IndexFunc(sent, func(job *work.Item) bool { return job.Owed > 0 })
	known := u.jobs.Find(data)
	if waiting >= 0 && !hasFault { // the baseline run shows what all jobs share
		known = nil
	}
	if known != nil {
		return known, false
	}
	if waiting >= 0 {
		u.jobs.Add(sent[waiting].Number, data)
		return []string{sent[waiting].Number}, false
	}
	if len(sent) == 0 {
		return nil, false
	}
	return []string{sent[len(sent)-1].Number}, true
}

// WatchIdle notes that the first job is done, so that further samples show an idle worker.
func WatchIdle(q *Queue) { q.unnumbered.watching = true }

// FollowUnnumbered starts anew if the samples show that the first job has come from another server than its number.
func FollowUnnumbered(q *Queue) bool {
	if q.unnumbered.active() {
		return false
	}
	fetch := units.Fetch(q.unnumbered.busy, q.unnumbered.idle)
	var scheduled []units.Answer
	if fetch.Server == "" { // a scheduler may have sent the idle worker jobs that are just as large
		var empty []units.Answer
		empty, scheduled = splitBySize(q.unnumbered.idle)
		fetch = units.Fetch(q.unnumbered.busy, empty)
	}
	if fetch.Server == "" || fetch.Server == q.Server {
		return false
	}
	*q = NewQueue()
	q.Server, q.unnumbered.fetch, q.unnumbered.scheduled = fetch.Server, fetch, scheduled
	return true
}

// splitBySize separates the answers that are larger than the median for their request.
func splitBySize(answers []units.Answer) (usual, large []units.Answer) {
	sizes := map[string][]int{}
	for _, a := range slices.SortedFunc(slices.Values(answers), func(a, b units.Answer) int { return a.Size - b.Size }) {
		sizes[a.Server+a.Request] = append(sizes[a.Server+a.Request], a.Size)
	}
	for _, a := range answers {
		if all := sizes[a.Server+a.Request]; a.Size > all[len(all)/2] {
			large = append(large, a)
		} else {
			usual = append(usual, a)
		}
	}
	return usual, large
}
