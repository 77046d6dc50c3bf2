// Package progress tells the user of the engine how far a test has come.
package progress

import (
	"time"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/history"
)

// Phase is an activity of the engine.
type Phase string

// The phases of a test.
const (
	AwaitingTurn  Phase = "turn"  // another test uses the source
	AwaitingGroup Phase = "group" // other consumers are in the group
	Baseline      Phase = "baseline"
	UsersQueue    Phase = "users-queue" // the jobs come from a server that mqlab has not started
	Injecting     Phase = "fault"
	Injected      Phase = "finding" // a fault is over, and its finding is provisional
	Suspected     Phase = "suspect" // a fault has failed once, and is about to be repeated
	LastLook      Phase = "last-look"
	Sweeping      Phase = "sweeping" // a background worker may take up unfinished work
	Waiting       Phase = "waiting"  // a wait is long, and Progress.Name completes "waiting for"
	Repeating     Phase = "repeating"
	Locating      Phase = "lines"   // an extra run finds the source lines
	Warning       Phase = "warning" // Progress.Name is a sentence for the user
)

// Progress is a single report.
type Progress struct {
	Phase       Phase
	Name        string        // of the fault, of the step of the baseline run, or of the awaited source
	Description string        // of the fault, such as "a crash before the ack"; may be empty
	Number      int           // of the fault or the step, from 1
	Planned     int           // the number of faults or steps, as far as it is known
	Left        time.Duration // an estimate; 0 if there is none
	Finding     evidence.Finding
	Final       bool // no later look can change the finding
	// Trial and Output are the evidence of the finding so far.
	Trial  *history.Trial
	Output map[string]*launch.Tail
}

// Reporter passes the reports on. Only WarnLater may be called outside the goroutine that drives the test.
type Reporter struct {
	Report   func(Progress)
	warnings chan string
}

// NewReporter returns a reporter that calls report.
func NewReporter(report func(Progress)) *Reporter {
	const mostWarnings = 8
	return &Reporter{Report: report, warnings: make(chan string, mostWarnings)}
}

// Warn reports a sentence.
func (r *Reporter) Warn(sentence string) { r.Report(Progress{Phase: Warning, Name: sentence}) }

// WarnLater leaves a warning for Flush.
func (r *Reporter) WarnLater(sentence string) {
	select {
	case r.warnings <- sentence:
	default: // the user has enough to read
	}
}

// Flush reports the warnings that other goroutines have left.
func (r *Reporter) Flush() {
	for len(r.warnings) > 0 {
		r.Warn(<-r.warnings)
	}
}
