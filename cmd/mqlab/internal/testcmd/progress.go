package testcmd

import (
	"cmp"
	"fmt"
	"sync"
	"time"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/servicetest/progress"
	"github.com/mqlab/mqlab/servicetest/verdict"
)

// status describes what a test is doing. A report without a count gets that of the latest report with one.
type status struct{ counted progress.Progress }

// next returns the line for a report. It returns false if the report says nothing about the current activity.
func (s *status) next(p progress.Progress) (line string, changed bool) {
	switch {
	case p.Phase == progress.Sandboxed, p.Phase == progress.Warning, p.Phase == progress.Confirmed:
		return "", false
	case p.Planned > 0 && p.Phase == progress.Waiting:
		s.counted.Number, s.counted.Planned, s.counted.Left = p.Number, p.Planned, p.Left
	case p.Planned > 0:
		s.counted = p
		return statusOf(p), true
	}
	// A wait may take minutes if it has no count, or if it is for the last faults. It would outlast its estimate.
	if othersFollow := p.Number < p.Planned; p.Phase == progress.Waiting && !othersFollow {
		s.counted.Left = 0
	}
	if line = statusOf(p); line == "" || s.counted.Planned == 0 {
		return line, true
	}
	return countOf(s.counted) + ": " + line, true
}

func countOf(p progress.Progress) string {
	switch {
	case p.Phase == progress.Baseline:
		return fmt.Sprintf("baseline run %d/%d", p.Number, p.Planned)
	case p.Left == 0:
		return fmt.Sprintf("fault %d/%d", p.Number, p.Planned)
	}
	return fmt.Sprintf("fault %d/%d, about %s left", p.Number, p.Planned, roundLeft(p))
}

func roundLeft(p progress.Progress) time.Duration { return max(time.Second, p.Left.Round(time.Second)) }

// progressLine shows what a test is doing on the last line of a terminal, and prints its notes.
type progressLine struct {
	*Tester
	mu     sync.Mutex
	status status
}

func (l *progressLine) add(p progress.Progress) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if line, changed := l.status.next(p); changed {
		l.Status(line)
	}
	l.noteProgress(p)
}

func statusOf(p progress.Progress) string {
	switch p.Phase {
	case progress.Waiting:
		return "waiting for " + p.Name
	case progress.Baseline:
		return countOf(p) + ": " + p.Name
	case progress.Injecting:
		return countOf(p) + ": " + cmp.Or(p.Description, p.Name)
	case progress.Locating:
		return "finding the source lines"
	case progress.Suspected:
		return "repeating: " + cmp.Or(p.Description, p.Name)
	}
	return ""
}

func withoutDetails(show func(progress.Progress)) func(progress.Progress) {
	return func(p progress.Progress) {
		if !p.Verbose {
			show(p)
		}
	}
}

// noteProgress prints the progress that is worth a line of its own.
func (a *Tester) noteProgress(p progress.Progress) {
	switch {
	case p.Phase == progress.Sandboxed:
		a.noteSandbox(p.Name)
	case p.Phase == progress.Warning:
		a.Note("warning: %s", p.Name)
	case p.Phase == progress.Suspected:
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
	latest progress.Progress // with a count
	ended  int
}

func (l *progressLog) add(p progress.Progress) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if line, changed := l.status.next(p); changed && p.Phase != progress.Injected {
		l.Doing(line)
	}
	switch p.Phase {
	case progress.Injecting, progress.Waiting:
		if p.Planned > 0 {
			l.latest = l.status.counted
		}
	case progress.Injected:
		l.ended++
		fault := l.latest
		fault.Phase, fault.Description, fault.Number, fault.Planned = progress.Injecting, p.Finding.Described(), l.ended, max(l.ended, fault.Planned)
		l.Note("%s: %s", statusOf(fault), outcomeOf(p))
	case progress.Baseline:
		if p.Number <= 1 {
			l.Note("baseline run")
		}
	case progress.Locating:
		l.Note("%s", statusOf(p))
	default:
		l.noteProgress(p)
	}
}

// outcomeOf describes the finding of a fault that has just ended.
func outcomeOf(p progress.Progress) string {
	switch f := &p.Finding; {
	case f.Fails():
		return f.Brief()
	case f.Defective():
		return "safe only if " + f.Condition
	case f.Outcome == evidence.Once:
		return "ok"
	case f.Cause == verdict.CauseEventRepeated:
		return "an event was repeated"
	default:
		return string(f.Outcome)
	}
}
