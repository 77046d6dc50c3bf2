package consumertest

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
)

// pollsAfter separates a query of a background worker from the end of a message's work.
const pollsAfter = 300 * time.Millisecond

// notePolling finds out whether a resting program still talks to its database.
func (s *session) notePolling(since time.Time) {
	s.habits.polls = s.habits.polls || s.program.started.Before(since) && s.program.Queried().Sub(since) > pollsAfter
}

// awaitSweeper gives a polling program the time to take up work that a fault has left half
// done. A sweeper waits for a lease to expire, and then finishes the work or does it twice.
func (s *session) awaitSweeper(ctx context.Context, trials []*trial) (waited time.Duration, err error) {
	s.habits.abandons = s.habits.abandons || slices.ContainsFunc(trials, s.halfDone) // a repeated fault gets the same time
	if maySweep := s.habits.polls && s.habits.abandons && s.blocked == ""; !maySweep || s.habits.settle > 0 {
		return 0, nil
	}
	duplicated := func(m *message) bool { return s.seen.times[m.Number] > 1 }
	strict := len(s.Allow)+len(s.Accept) == 0
	decided := func() bool { return strict && s.done(trials) && slices.ContainsFunc(messagesOf(trials), duplicated) }
	open := func() bool { return waited < s.patience && !decided() }
	for began := time.Now(); err == nil && open(); waited = time.Since(began) {
		s.Status(fmt.Sprintf("last look, about %s left: a background worker may take up unfinished work", (s.patience - waited).Round(time.Second)))
		_, err = s.await(ctx, window{complete: leastSettle, missing: leastSettle}, trials...)
	}
	return waited, err
}

// halfDone reports whether the program has begun a message's work and has left out a statement
// or a commit that every message of the baseline run got.
func (s *session) halfDone(t *trial) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	owed := map[string]int{}
	for _, m := range s.habits.one.steps() {
		statement := m.Verb == "send" && m.Numbers != nil
		commit := m.Verb == "write" && m.Text == "COMMIT"
		if statement || commit {
			owed[m.Name()]++
		}
	}
	otherFault := t.Halt.How != "" || t.Halt.After != ""
	if !t.struck() || otherFault { // the kills of the search cover these faults
		return false
	}
	done := t.line[:len(t.line)-1] // the fault came before the last moment
	if !slices.ContainsFunc(done.steps(), moment.Moment.Works) {
		return false
	}
	for _, m := range slices.Concat(done, t.recovery) {
		owed[m.Name()]--
	}
	return slices.ContainsFunc(slices.Collect(maps.Values(owed)), func(n int) bool { return n > 0 })
}
