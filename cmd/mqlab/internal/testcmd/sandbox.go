package testcmd

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/gate/launch"
)

// sandboxAdvice is the line that a test outside the sandbox gets.
const sandboxAdvice = "tip: with --sandbox, the test runs on a private copy of the program's databases and files"

// checkSandbox refuses a broker that would outlive the sandbox.
func (f *testFlags) checkSandbox() error {
	if len(f.copies) > 0 && !f.sandbox { // the search for the queue would already run outside
		return exit.Usagef("--copy requires --sandbox")
	}
	if f.sandbox && slices.ContainsFunc(f.broker, func(choice string) bool { return strings.Contains(choice, "://") }) {
		return exit.Usagef("--sandbox cannot be combined with a broker's URL, because the test would change that broker; use --broker auto")
	}
	return nil
}

// recommendSandbox speaks once, and only if the test may touch data that matters.
func (a *Tester) recommendSandbox(f *testFlags) {
	private := f.sandbox || f.disposable || f.compose+f.image != ""
	if !private && launch.Traceable() == nil {
		a.advised.Do(func() { a.Note(sandboxAdvice) })
	}
}

// noteSandbox prints a line about the sandbox, unless the search for the queue has printed it.
func (a *Tester) noteSandbox(line string) {
	if _, said := a.surveyed.LoadAndDelete(line); !said {
		a.Note("sandbox  %s", line)
	}
}

// noteSurvey is noteSandbox for the search for the queue.
func (l *learner) noteSurvey(line string) {
	line = filterOf(l.sketch()).Hide(line)
	l.noteSandbox(line)
	l.surveyed.Store(line, true)
}
