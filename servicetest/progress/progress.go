// Package progress tells the user of the engine how far a test has come.
package progress

import (
	"time"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/servicetest/history"
)

// Phase is an activity of the engine.
type Phase string

// The phases of a test.
const (
	Baseline  Phase = "baseline"
	Injecting Phase = "fault"
	Injected  Phase = "finding" // a fault is over
	Suspected Phase = "suspect" // a fault has failed once, and is about to be repeated
	Confirmed Phase = "defect"  // a fault has shown a further defect
	Waiting   Phase = "waiting" // a wait is long, and Progress.Name completes "waiting for"
	Locating  Phase = "lines"   // an extra run finds the source lines
	Sandboxed Phase = "sandbox" // Progress.Name is a line about the sandbox
	Warning   Phase = "warning" // Progress.Name is a sentence for the user
)

// Progress is a single report.
type Progress struct {
	Phase       Phase
	Name        string        // of the fault, or of the step of the baseline run
	Description string        // of the fault, such as "a crash before the ack"; may be empty
	Number      int           // of the fault or the step, from 1
	Planned     int           // the number of faults or steps, as far as it is known
	Left        time.Duration // an estimate; 0 if there is none
	Verbose     bool          // only for a user who has asked for details
	Finding     evidence.Finding
	// Trial and Output are the evidence of the finding.
	Trial  *history.Trial
	Output map[string]*launch.Tail
	// SoFar has the faults that have ended when a defect is confirmed.
	SoFar *history.History
}

// Reporter passes the reports on.
type Reporter struct{ Report func(Progress) }

// Warn reports a sentence.
func (r *Reporter) Warn(sentence string) { r.Report(Progress{Phase: Warning, Name: sentence}) }
