package main

import (
	"bytes"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/scenario/source"
)

// print writes a result. With several jobs, a run that passed gets a single line.
func (a *app) print(r *result, jobs int, f runFlags) {
	name := r.lab.ID
	if jobs > 1 {
		name += fmt.Sprintf(" #%d", r.round)
	}
	if r.err != nil {
		a.Say("mqlab: %s: %v", name, r.err)
		return
	}
	a.Lock()
	defer a.Unlock()
	var b bytes.Buffer
	switch {
	case r.skip != "":
		fmt.Fprintf(&b, "SKIP %s: %s\n", name, r.skip)
	case jobs > 1 && r.code == exit.Held:
		fmt.Fprintf(&b, "PASS %s  broker: %s  %s  %s\n", name, r.origin, r.took.Round(time.Millisecond), filepath.ToSlash(r.dir))
	default:
		fmt.Fprintf(&b, "%s%s  broker: %s  run: %s\n", name, r.lab.Changed, r.origin, filepath.ToSlash(r.dir))
		a.verdict(&b, r.report, f.evidence) //nolint:errcheck // writes to a buffer cannot fail
	}
	a.Page(f.reports).Write(b.Bytes()) //nolint:errcheck // a write error does not change the verdict
}

const evidenceHelp = "print the log lines behind each failed assertion on a terminal too (default: only to a pipe or a file)"

// verdict writes a report to w. On a terminal, the log lines would push the timeline off the screen.
func (a *app) verdict(w io.Writer, r *assert.Report, evidence bool) error {
	if _, terminal := a.Screen(); terminal && !evidence {
		return r.Brief(w)
	}
	return r.Text(w)
}

// conclude writes the reports and the summary, and returns the exit code as an error.
func (a *app) conclude(results []*result, f runFlags) error {
	var codes []int
	counts := map[int]int{}
	skipped := 0
	for _, r := range results {
		switch {
		case r == nil:
			codes = append(codes, exit.Interrupted)
		case r.skip != "":
			skipped++
		default:
			codes = append(codes, r.code)
			counts[r.code]++
		}
	}
	total := exit.Worst(codes...)
	if skipped == max(1, len(results)) { // a shard may be empty
		total = exit.Inconclusive
	}
	runs := []report.Run{}
	for _, r := range results {
		if r != nil {
			runs = append(runs, r.run())
		}
	}
	d := report.New(version, total, runs)
	d.Shard = f.shard
	a.WriteReports(d, f.reports)
	if len(results) != 1 {
		w := a.Page(f.reports)
		for _, r := range results {
			notHeld := r != nil && r.skip == "" && r.code != exit.Held
			if notHeld {
				fmt.Fprintln(w, r.failure()) //nolint:errcheck // as in print
			}
		}
		for _, u := range d.Unstable {
			fmt.Fprintf(w, "UNSTABLE %s: %s\n", u.Lab, u) //nolint:errcheck // as in print
		}
		fmt.Fprintf(w, "RESULT: %d run(s): %d passed, %d failed, %d inconclusive, %d without a verdict, %d skipped\n", //nolint:errcheck // as in print
			len(results), counts[exit.Held], counts[exit.Violated], counts[exit.Inconclusive],
			len(results)-skipped-counts[exit.Held]-counts[exit.Violated]-counts[exit.Inconclusive], skipped)
	}
	if total == exit.Held {
		return nil
	}
	return exit.With(total, nil)
}

// failure summarises why a lab did not pass, because the full report may have scrolled away.
func (r *result) failure() string {
	what := ""
	if r.err != nil {
		what = source.Printable(r.err.Error(), ' ')
	} else {
		what = r.report.Sum()
	}
	return strings.TrimSpace(fmt.Sprintf("%s %s #%d: %s  %s", r.run().Outcome.Word(), r.lab.ID, r.round, what, filepath.ToSlash(r.dir)))
}

// run converts the result for the reports.
func (r *result) run() report.Run {
	known, _ := products.Named(r.lab.Product)
	out := report.Run{Lab: r.lab.ID, Round: r.round, Changed: strings.TrimSpace(r.lab.Changed.String()), Broker: r.origin, Client: clientVersion(known.Client), Dir: filepath.ToSlash(r.dir),
		Seconds: r.took.Seconds(), Exit: r.code, Skip: r.skip, Report: r.report}
	switch {
	case r.report != nil && r.code == exit.Interrupted:
		out.Outcome, out.Error = report.Failed, "interrupted"
	case r.report != nil:
		out.Outcome = r.report.Outcome()
	case r.skip != "":
		out.Outcome = assert.Skipped
	default:
		out.Outcome, out.Error = report.Failed, r.err.Error()
	}
	return out
}
