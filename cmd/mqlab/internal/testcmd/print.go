package testcmd

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/report/testreport"
	"github.com/mqlab/mqlab/servicetest"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/verdict"
)

// printTest prints the hazards of a test, or all its faults.
func (a *Tester) printTest(d *report.Document, w io.Writer, verbose bool) {
	write := d.GlanceFor
	if verbose {
		write = d.TableFor
	}
	write(w, a.Width()) //nolint:errcheck // the app's writer records the error
}

func (a *Tester) printTimes(h *history.History) {
	if h.Course.Spent == (history.Spent{}) {
		return
	}
	a.Say("%s", describeSpent(h.Course.Spent))
	for _, line := range describeWaits(h.Waits) {
		a.Say("%s", line)
	}
}

// describeSpent says where the time of a test has gone.
func describeSpent(s history.Spent) string {
	return fmt.Sprintf("time spent: %.1f s in starts, %.1f s in work, %.1f s in waits, %.1f s in looks",
		s.Starts.Seconds(), s.Work.Seconds(), s.Waits.Seconds(), s.Looks.Seconds())
}

// describeWaits returns a line for each reason for which the engine has waited noticeably, and then for each
// reason for which it has left the program idle for long.
func describeWaits(waits []history.Wait) (lines []string) {
	for _, w := range waits {
		if w.Took < time.Second/10 {
			continue
		}
		line := fmt.Sprintf("%7.1f s waiting for %s", w.Took.Seconds(), w.For)
		if w.Skipped >= time.Second {
			line += fmt.Sprintf(" (%s skipped)", w.Skipped.Round(time.Second))
		}
		lines = append(lines, line)
	}
	for _, w := range waits {
		if w.Idle > 0 {
			line := fmt.Sprintf("%7.1f s idle in real time, waiting for %s: %s", w.Idle.Seconds(), w.For, w.WhyIdle)
			lines = append(lines, strings.TrimSuffix(line, ": "))
		}
	}
	return lines
}

// endedAtFailedRun reports whether the clues are those of a run that has ended the test.
func endedAtFailedRun(t *testreport.Test) bool {
	return t.History.Course.Obstacle != "" || t.BaselineFailed()
}

// explain prints the notes of a finished test, and the clues to a failed set-up.
func (a *Tester) explain(t *testreport.Test, clues servicetest.Clues) {
	failed := t.BaselineFailed()
	if failed && clues.Rows > 0 && t.History.Course.Obstacle == "" {
		a.Note("  the probe has found %d rows, such as %.100q, and none has the number of one of this run's messages: "+
			"is it the right column?", clues.Rows, clues.Row)
		if t.History.Profile.Source.Commits {
			a.Note("  if the program stores offsets, clear them: the offsets of a new broker begin at 0 again")
		}
	}
	if len(clues.Denied) > 0 {
		a.Note("  mqlab refused the program's connections to port %d, which belongs to another broker", clues.Denied[0])
	}
	for _, port := range t.History.Course.Foreign {
		a.Note("  %s", verdict.RefusedPort(port))
	}
	if d := products.At(clues.Sought); d != nil && t.Lab.Product == brokers.NoProduct {
		a.Note("  the program looks for a broker, and the test has none: add --broker %s=auto", d.Name())
	}
	if clues.Unmocked != "" {
		a.Note("  %s", clues.Unmocked)
	}
	for _, note := range t.Notes() {
		a.Note("  %s", note)
	}
	if endedAtFailedRun(t) {
		a.quote(clues)
	}
	if failed {
		a.adviseOnSchema(t, clues)
	}
	a.adviseOnMocks(clues.Misses, failed)
	a.adviseOnRoutes(t, clues)
	if failed && clues.Seen != nil {
		a.adviseOnMessage(t, clues)
	}
}

func (a *Tester) adviseOnSchema(t *testreport.Test, clues servicetest.Clues) {
	if clues.InSQL && !t.Lab.Scenario.Test.InContainer() {
		a.Note("  if a table is missing, start your development database, or add --copy URL or --setup 'MIGRATION COMMAND'")
	}
}

// quote prints the program's exits, its errors or its last lines, and its steps.
func (a *Tester) quote(clues servicetest.Clues) {
	if clues.Exits > 0 {
		a.Note("  the program has exited %d time(s), most recently with: %s", clues.Exits, clues.Exit)
	}
	for i, line := range clues.Errors {
		a.Note("  the program's %s error: %s", [...]string{"first", "last"}[i], line)
	}
	words := clues.LastWords
	switch {
	case clues.Trace != "" && !slices.Contains(clues.Errors, strings.TrimSpace(clues.Trace)):
		words = "its error in full:\n" + clues.Trace
	case clues.Errors == nil:
	case strings.HasSuffix(words, clues.Errors[len(clues.Errors)-1]):
		words = ""
	default:
		words = "its last lines:\n" + words
	}
	for line := range strings.Lines(words) {
		a.Note("  %s", strings.TrimSuffix(line, "\n"))
	}
	if clues.Seen != nil {
		a.Note("  what mqlab saw: %s", strings.Join(clues.Seen, ", "))
	}
	if clues.Refusal != "" {
		a.Note("  %s", clues.Refusal)
	}
}
