package main

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/report"
	"github.com/mqlab/mqlab/cmd/mqlab/testreport"
	"github.com/mqlab/mqlab/cmd/mqlab/timeline"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/explore"
	"github.com/mqlab/mqlab/labs/source"
)

// printTest prints the hazards of a test, or all its faults.
func printTest(d *report.Document, w io.Writer, verbose bool) {
	write := d.Glance
	if verbose {
		write = d.Table
	}
	write(w) //nolint:errcheck // the app's writer records the error
}

// showProgress shows what a test is doing on the last line of a terminal, and prints its notes.
func (a *app) showProgress(p explore.Progress) {
	a.status(statusOf(p))
	a.noteProgress(p)
}

func statusOf(p explore.Progress) string {
	left := max(time.Second, p.Left.Round(time.Second))
	switch p.Phase {
	case explore.AwaitingGroup:
		return "waiting for other consumers to leave the group"
	case explore.Baseline:
		return "baseline run"
	case explore.Injecting:
		if p.Left == 0 {
			return fmt.Sprintf("fault %d: %s", p.Number, p.Name)
		}
		return fmt.Sprintf("fault %d, about %s left: %s", p.Number, left, p.Name)
	case explore.LastLook:
		return "last look"
	case explore.Sweeping:
		return fmt.Sprintf("last look, about %s left: a background worker may take up unfinished work", left)
	case explore.Repeating:
		return "repeating: " + p.Name
	}
	return ""
}

// noteProgress prints the progress that is worth a line of its own.
func (a *app) noteProgress(p explore.Progress) {
	switch {
	case p.Phase == explore.AwaitingTurn:
		a.note("waiting for another test of %s to end", p.Name)
	case p.Phase == explore.Warning:
		a.note("warning: %s", p.Name)
	case p.Phase == explore.UsersQueue:
		a.note("warning: the jobs come from %s, which mqlab has not started. The worker takes all jobs there, "+
			"and the test waits in real time. --server is safer and faster", p.Name)
	case p.Finding.Fails():
		a.note("  %s: %s", p.Finding.Fault, soFar(&p.Finding))
	}
}

// logProgress is showProgress for a pipe, which gets a line for every fault.
func (a *app) logProgress(p explore.Progress) {
	switch {
	case p.Phase == explore.Injected && !p.Finding.Fails():
		a.note("  %s: %s", p.Finding.Fault, soFar(&p.Finding))
	case p.Phase == explore.Baseline, p.Phase == explore.LastLook, p.Phase == explore.Repeating:
		a.note("%s", statusOf(p))
	default:
		a.noteProgress(p)
	}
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

// explain prints the notes of a finished test, and the clues to a failed set-up.
func (a *app) explain(t *testreport.Test, clues explore.Clues) {
	failed := t.BaselineFailed()
	if failed && clues.Rows > 0 && t.History.Course.Obstacle == "" {
		a.note("  the probe has found %d rows, such as %.100q, and none has the number of one of this run's messages: "+
			"is it the right column?", clues.Rows, clues.Row)
		if t.History.Profile.Source.Commits {
			a.note("  if the program stores offsets, clear them: the offsets of a new broker begin at 0 again")
		}
	}
	if len(clues.Denied) > 0 {
		a.note("  mqlab refused the program's connections to port %d, which belongs to another broker", clues.Denied[0])
	}
	for _, port := range t.History.Course.Foreign {
		a.note("  %s", assert.RefusedPort(port))
	}
	if d := productAt(clues.Sought); d != nil && t.Lab.Product == brokers.NoProduct {
		a.note("  the program looks for a broker, and the test has none: add --broker %s=auto", d.Name())
	}
	if clues.Unmocked != "" {
		a.note("  %s", clues.Unmocked)
	}
	for _, note := range t.Notes() {
		a.note("  %s", note)
	}
	if failed {
		a.quote(clues)
	}
}

// quote prints the program's exits and errors, or else its last lines.
func (a *app) quote(clues explore.Clues) {
	if clues.Exits > 0 {
		a.note("  the program has exited %d time(s), at last with: %s", clues.Exits, clues.Exit)
	}
	for i, line := range clues.Errors {
		a.note("  the program's %s error: %s", [...]string{"first", "last"}[i], line)
	}
	for line := range strings.Lines(clues.LastWords) {
		if clues.Errors == nil {
			a.note("  %s", strings.TrimSuffix(line, "\n"))
		}
	}
}

// note prints a line that may hold the program's text.
func (a *app) note(format string, args ...any) {
	a.say("%s", source.Printable(fmt.Sprintf(format, args...), ' '))
}

// status replaces the last line of a terminal.
func (a *app) status(text string) {
	screen, terminal := timeline.ScreenOf(a.err)
	if !terminal {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	width := screen.Width - 1
	fmt.Fprintf(a.err, "\r%-*.*s\r", width, width, source.Printable(text, ' ')) //nolint:errcheck // optional output
}
