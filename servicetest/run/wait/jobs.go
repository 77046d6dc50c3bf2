package wait

import (
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// jobs says what has become of the jobs of a wait.
type jobs struct {
	unfetched, missing, copies bool
	disturbed                  bool // a fault may have left a finished job with its lease
	stranded                   bool // a worker has left a job unfinished, and has had no chance to hand it back
	declined                   bool // a worker has left a redelivered job unfinished
}

// jobsOf needs the lock.
func jobsOf(trials []*ledger.Trial, work ledger.Work) (j jobs) {
	for _, t := range trials {
		if disturbed(t, work.Profile.One) {
			j.disturbed = true
		}
		for _, m := range t.Messages {
			if m.Owed > 0 {
				j.copies = true
			}
			if !work.Finished(m) {
				j.addMissing(t, m)
			}
		}
	}
	return j
}

func (j *jobs) addMissing(t *ledger.Trial, m *ledger.Message) {
	j.missing = true
	if m.Deliveries == 0 {
		j.unfetched = j.unfetched || m.Owed > 0
		return
	}
	switch t.FaultKind().Hazard {
	case fault.Crash, fault.Errors:
		j.stranded = j.stranded || t.Struck()
	}
	if m.Redelivered && !m.Work.Orphaned {
		j.declined = true
	}
}

// disturbed reports whether a fault may have left a job with its lease. That is over when the fault's
// only job has come back, and has ended as a finished job does.
func disturbed(t *ledger.Trial, finished moment.Line) bool {
	switch kind := t.FaultKind(); {
	case !t.Struck():
		return false
	case kind.Doubles:
		return true
	case !kind.Interrupts():
		return kind.Truncates
	case t.Fault.Messages > 1:
		return true
	}
	m := t.Messages[t.Fed]
	return !m.Redelivered || !m.Concluded(finished)
}

// horizon returns how long a wait for jobs lasts after the worker has come to rest.
func (j jobs) horizon(p *history.Profile, window timing.Window, gaveUp bool) time.Duration {
	// In real time the later faults share the wait for a job that is done, or that has stayed away before.
	if shared := !p.Clock.Skips && !window.Last; shared {
		j.disturbed, j.missing = false, j.missing && !gaveUp
	}
	switch {
	case j.unfetched, j.missing:
		return p.Clock.Wait
	case window.Deliveries > 0, window.Last && p.Clock.Skips: // a malformed job may use up its attempts
		return p.Clock.Wait
	case window.Leases && j.disturbed:
		return timing.Return(p)
	case window.Watch && p.Clock.Skips:
		return min(p.Clock.Wait, timing.SkippedWatch)
	case window.Watch:
		return timing.RealWatch
	case j.copies:
		return min(p.Clock.Wait, timing.CopyWait)
	}
	return 0
}

// jobAwaitsServer reports whether a job waits for an answer that takes longer than any so far.
func (f *finish) jobAwaitsServer(st ledger.State) bool {
	if !st.InHand {
		return false
	}
	silence, done := f.Clock.Since(st.Moved), f.done()
	return ledger.Read(f.Ledger, func(r *ledger.Records) bool {
		// Nothing shows yet how long a job takes, so a slow call must not pass for its end.
		unmeasured := f.Profile.One == nil && silence < f.window.Missing
		switch {
		case unmeasured && r.Unanswered(st.Fetched) != nil:
			return true
		case done, silence > timing.ShortPatience(f.Profile):
			return false
		case r.Current.FaultKind().Error != "": // a request may stay unanswered by design
			return false
		}
		return r.Blocked(r.Latest(), 0) || r.Connecting(r.Latest())
	})
}
