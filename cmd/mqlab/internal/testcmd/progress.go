package testcmd

import (
	"cmp"
	"fmt"
	"sync"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/explore"
)

// status describes what a test is doing. A report without a count gets that of the latest report with one.
type status struct{ counted explore.Progress }

// next returns the line for a report. It returns false if the report says nothing about the current activity.
func (s *status) next(p explore.Progress) (line string, changed bool) {
	switch {
	case p.Phase == explore.Sandboxed, p.Phase == explore.Warning:
		return "", false
	case p.Planned > 0 && p.Phase == explore.Waiting:
		s.counted.Number, s.counted.Planned, s.counted.Left = p.Number, p.Planned, p.Left
	case p.Planned > 0:
		s.counted = p
		return statusOf(p), true
	}
	// A wait may take minutes if it has no count, or if it is for the last faults. It would outlast its estimate.
	if othersFollow := p.Number < p.Planned; p.Phase == explore.Waiting && !othersFollow {
		s.counted.Left = 0
	}
	if line = statusOf(p); line == "" || s.counted.Planned == 0 {
		return line, true
	}
	return countOf(s.counted) + ": " + line, true
}

func countOf(p explore.Progress) string {
	switch {
	case p.Phase == explore.Baseline:
		return fmt.Sprintf("baseline run %d/%d", p.Number, p.Planned)
	case p.Left == 0:
		return fmt.Sprintf("fault %d/%d", p.Number, p.Planned)
	}
	return fmt.Sprintf("fault %d/%d, about %s left", p.Number, p.Planned, roundLeft(p))
}

func roundLeft(p explore.Progress) time.Duration { return max(time.Second, p.Left.Round(time.Second)) }

// progressLine shows what a test is doing on the last line of a terminal, and prints its notes.
type progressLine struct {
	*Tester
	mu     sync.Mutex
	status status
}

func (l *progressLine) add(p explore.Progress) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if line, changed := l.status.next(p); changed {
		l.Status(line)
	}
	l.noteProgress(p)
}

func statusOf(p explore.Progress) string {
	switch p.Phase {
	case explore.AwaitingGroup:
		return "waiting for other consumers to leave the group"
	case explore.Waiting:
		return "waiting for " + p.Name
	case explore.Baseline:
		if p.Planned == 0 {
			return "baseline run"
		}
		return countOf(p) + ": " + p.Name
	case explore.Injecting:
		return countOf(p) + ": " + cmp.Or(p.Description, p.Name)
	case explore.LastLook:
		return "final check"
	case explore.Sweeping:
		return fmt.Sprintf("final check, about %s left: a background worker may take up unfinished work", roundLeft(p))
	case explore.Locating:
		return "finding the source lines"
	case explore.Repeating, explore.Suspected:
		return "repeating: " + cmp.Or(p.Description, p.Name)
	}
	return ""
}

// noteProgress prints the progress that is worth a line of its own.
func (a *Tester) noteProgress(p explore.Progress) {
	switch {
	case p.Phase == explore.AwaitingTurn:
		a.Note("waiting for another test of %s to end", p.Name)
	case p.Phase == explore.Sandboxed:
		a.noteSandbox(p.Name)
	case p.Phase == explore.Warning:
		a.Note("warning: %s", p.Name)
	case p.Phase == explore.UsersQueue:
		a.Note("warning: the jobs come from %s, which mqlab has not started. The worker takes all jobs there, "+
			"and the test waits in real time. --server is safer and faster", p.Name)
	case p.Phase == explore.Suspected:
		a.Note("  %s: unconfirmed: %s", p.Finding.Described(), p.Finding.Brief())
	case p.Finding.Fails():
		a.Note("  %s: %s", p.Finding.Described(), outcomeOf(p))
	}
}

// progressLog is progressLine for a pipe, which gets a single line for each fault, at its end.
type progressLog struct {
	*Tester
	mu     sync.Mutex
	status status
	latest explore.Progress // the beginning of a fault
	ended  int
}

func (l *progressLog) add(p explore.Progress) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if line, changed := l.status.next(p); changed && p.Phase != explore.Injected {
		l.Doing(line)
	}
	switch p.Phase {
	case explore.Injecting:
		l.latest = p
	case explore.Injected:
		l.ended++
		fault := l.latest
		fault.Phase, fault.Description, fault.Number, fault.Planned = explore.Injecting, p.Finding.Described(), l.ended, max(l.ended, fault.Planned)
		l.Note("%s: %s", statusOf(fault), outcomeOf(p))
	case explore.Baseline:
		if p.Number <= 1 {
			l.Note("baseline run")
		}
	case explore.LastLook, explore.Repeating, explore.Locating:
		l.Note("%s", statusOf(p))
	default:
		l.noteProgress(p)
	}
}

// outcomeOf describes the finding of a fault that has just ended.
func outcomeOf(p explore.Progress) string {
	switch {
	case p.Finding.Fails() && p.Final:
		return p.Finding.Brief()
	case p.Finding.Defective() && p.Final:
		return "safe only if " + p.Finding.Condition
	case p.Finding.Outcome == evidence.Once:
		return "ok"
	}
	return soFar(&p.Finding)
}

// soFar describes a provisional finding.
func soFar(f *evidence.Finding) string {
	switch lost := f.With(evidence.Lost); {
	case f.Outcome == "":
		return "tried"
	case f.Outcome == evidence.Lost && lost != nil:
		return lost[0] + " is not done yet"
	case f.Cause == assert.CauseEventRepeated:
		return "an event was repeated"
	}
	return string(f.Outcome)
}
