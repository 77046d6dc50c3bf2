package main

import (
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/console"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/report/testreport"
	"github.com/mqlab/mqlab/scenario/source"
)

func (a *app) mergeCommand() *cobra.Command {
	var f console.Reports
	var requireSafe bool
	c := &cobra.Command{Use: "merge REPORT...", Short: "join the JSON reports of shards, or of the parts of a split test",
		Long: "merge joins the reports that `mqlab test` or `mqlab run` wrote with --shard and --json. The exit code\nis that of the whole run. A missing shard counts as an environment error.\n\n" +
			"The reports of `mqlab test --split` get the verdict of the whole test, which may be SAFE. merge refuses\nparts with different plans. A missing part counts like a missing shard.\n\n" + exit.Help(nil),
		Example: "  mqlab merge reports/*.json --junit junit.xml", Args: cobra.MinimumNArgs(1),
		RunE: func(_ *cobra.Command, files []string) error { return a.merge(files, f, requireSafe) }}
	f.Flags(c)
	c.Flags().BoolVar(&requireSafe, "require-safe", false, "exit with 4 if any test is only PASSED, and not only one that ran with this flag")
	return c
}

func (a *app) merge(files []string, f console.Reports, requireSafe bool) error {
	a.Judges = true
	if file := f.Overwrites(files); file != "" {
		return exit.Usagef("--json: %s is a report to merge; name another file for the result", file)
	}
	if err := a.Claim(f); err != nil {
		return err
	}
	shards, failures, err := report.LoadShards(files)
	if err != nil {
		return exit.Usagef("%w", err)
	}
	all := &report.Document{Runs: append([]report.Run{}, failures...)}
	if failures != nil {
		all.Exit = exit.Environment
	}
	split := slices.ContainsFunc(slices.Concat(shards...), (*report.Document).Split)
	for i, reports := range shards {
		if requireSafe {
			demandSafe(reports)
		}
		d, err := joinShard(fmt.Sprintf("shard %d/%d", i+1, len(shards)), reports, split, a.Page(f), a.Width())
		if err != nil {
			return exit.Usagef("%w", err)
		}
		if split && d.Test != nil && len(shards) == 1 && failures == nil {
			return a.Finish(d, f)
		}
		all.Add(d)
		if d.Exit != exit.Inconclusive || !allSkipped(d) {
			all.Exit = exit.Worst(all.Exit, d.Exit)
		}
	}
	if allSkipped(all) {
		all.Exit = exit.Worst(all.Exit, exit.Inconclusive)
	}
	d := report.New(version, all.Exit, all.Runs)
	d.Tests = all.Tests
	d.Overview(a.Page(f)) //nolint:errcheck // a.Out records the error
	return a.Finish(d, f)
}

// demandSafe treats some reports as if their tests had run with --require-safe.
func demandSafe(reports []*report.Document) {
	for _, d := range reports {
		if d.RequireSafe() {
			d.Exit = exit.Worst(d.Exit, exit.Inconclusive)
		}
	}
}

// joinShard returns the document of a shard.
func joinShard(name string, reports []*report.Document, split bool, out io.Writer, screen report.Width) (*report.Document, error) {
	switch {
	case reports == nil:
		missing := report.Run{Lab: name, Outcome: report.Failed, Exit: exit.Environment, Error: "the report is missing"}
		return report.New(version, exit.Environment, []report.Run{missing}), nil
	case split:
		return joinTests(reports, out, screen)
	case len(reports) > 1:
		return nil, fmt.Errorf("%s is a second report of %s", reports[1].File, name)
	}
	return reports[0], nil
}

// joinTests prints and returns what the tests would have reported without --split.
func joinTests(reports []*report.Document, out io.Writer, screen report.Width) (*report.Document, error) {
	tests, err := report.Parts(reports)
	if err != nil {
		return nil, err
	}
	all := report.New(version, exit.Held, nil)
	for _, parts := range tests {
		d, err := testreport.Join(parts)
		if err != nil {
			return nil, err
		}
		if reports[0].Test != nil && len(tests) == 1 {
			return conclude(d, out, screen), nil
		}
		fmt.Fprintf(out, "== %s\n", source.Printable(d.Test.Name, ' ')) //nolint:errcheck // a.Out records the error
		d = conclude(d, out, screen)
		all.Add(d)
		all.Exit = exit.Worst(all.Exit, d.Exit)
	}
	for _, d := range reports {
		if d.Exit == exit.Interrupted { // its later tests may be in no report
			all.Exit = d.Exit
		}
	}
	return all, nil
}

// conclude prints a joined test, and returns it with its exit codes.
func conclude(joined *report.Document, out io.Writer, screen report.Width) *report.Document {
	d, complete := report.New(version, exit.CodeOf(joined.Test.Standing()), joined.Runs), true
	d.Test = joined.Test
	for i, r := range d.Runs {
		if r.Report == nil {
			d.Runs[i].Exit, d.Exit, complete = exit.Environment, exit.Worst(d.Exit, exit.Environment), false
		}
	}
	if complete {
		d.GlanceFor(out, screen) //nolint:errcheck // a.Out records the error
	} else {
		fmt.Fprintln(out, source.Printable(d.Test.Summary, ' ')) //nolint:errcheck // as above
	}
	return d
}

func allSkipped(d *report.Document) bool {
	return !slices.ContainsFunc(d.Runs, func(r report.Run) bool { return r.Outcome != assert.Skipped })
}
