package testcmd

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/console"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/scenario/source"
)

// runWhole runs the test of each kind of message. The document has one verdict for them all.
func (a *Tester) runWhole(ctx context.Context, tests []*testFlags, out io.Writer) (*report.Document, error) {
	var documents []*report.Document
	began, budget := tests[0].began, tests[0].Budget
	for i := 0; i < len(tests); i++ {
		f := tests[i]
		if len(tests) > 1 {
			fmt.Fprintln(out, source.Printable("== "+f.name+": "+filterOf(f.lab()).Hide(f.about), ' ')) //nolint:errcheck // a.Out records the error
			f.isPart = true
			f.began, f.Budget = time.Now(), shareOf(budget, time.Since(began), len(tests)-i)
		}
		run := a.runPart
		if f.Meeting {
			run = a.runMeeting
		}
		d, err := run(ctx, f, out)
		if err != nil && len(tests) == 1 {
			return nil, err
		}
		if err != nil {
			a.Mention(err)
			d = a.failure(f, err)
		}
		documents = append(documents, d)
		if ctx.Err() != nil || f.FailFast && d.Exit == exit.Violated {
			break
		}
		if d.Test.Undone && !f.Meeting {
			tests = slices.Insert(tests, i+1, f.withoutLastMessage())
		}
	}
	if len(tests) == 1 {
		return documents[0], nil
	}
	a.Mention(a.copyWorstPage(tests, documents))
	whole := a.join(ctx, documents, tests[0].Only != nil)
	if ctx.Err() == nil {
		a.compareAccepted(tests[0], whole.Runs)
	}
	kinds := slices.DeleteFunc(slices.Clone(tests), func(f *testFlags) bool { return f.Meeting })
	whole.Conclude(out, report.Planned{Kinds: len(kinds), Meetings: len(tests) - len(kinds)}) //nolint:errcheck // as above
	return whole, nil
}

func (a *Tester) runPart(ctx context.Context, f *testFlags, out io.Writer) (*report.Document, error) {
	if f.wholeReport != "" {
		if err := a.ClaimPage(f.report); err != nil {
			return nil, err
		}
	}
	return a.runTest(ctx, f, out)
}

// copyWorstPage gives the file of --report the page of the kind with the worst result.
func (a *Tester) copyWorstPage(tests []*testFlags, documents []*report.Document) error {
	worst := 0
	for i, d := range documents {
		if exit.Worst(d.Exit, documents[worst].Exit) != documents[worst].Exit {
			worst = i
		}
	}
	file := tests[worst].wholeReport
	if hasPage := !documents[worst].Test.Started.IsZero(); file == "" || !hasPage {
		return nil
	}
	page, err := os.ReadFile(tests[worst].report)
	if err != nil {
		return fmt.Errorf("copy a report to %s: %w", file, err)
	}
	return a.WriteReport(console.PageFormat(file), file, func(w io.Writer) error {
		_, err := w.Write(page)
		return err
	})
}

// shareOf returns the budget of the next of some tests, or 0 for no limit.
func shareOf(budget, spent time.Duration, tests int) time.Duration {
	if budget == 0 {
		return 0
	}
	return max(time.Second, ((budget - spent) / time.Duration(tests)).Truncate(time.Second))
}

// hadNoFault reports whether a test has no verdict only because no fault has struck.
func hadNoFault(d *report.Document) bool {
	return d.Exit == exit.Inconclusive && d.Test.Tried() == 0 && len(d.Runs) > 0 && d.Runs[0].Outcome == assert.Held
}

// join puts the documents of some kinds together. The faults of --only need not apply to each kind.
func (a *Tester) join(ctx context.Context, documents []*report.Document, only bool) *report.Document {
	if only {
		documents = narrow(documents, func(d *report.Document) bool { return !hadNoFault(d) })
	}
	whole := report.New(a.Version, exit.Held, []report.Run{})
	for _, d := range documents {
		whole.Add(d)
		whole.Exit = exit.Worst(whole.Exit, d.Exit)
	}
	if ctx.Err() != nil {
		whole.Exit = exit.Interrupted
	}
	return whole
}
