package main

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/console"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/report"
)

func (a *app) mergeCommand() *cobra.Command {
	var f console.Reports
	c := &cobra.Command{Use: "merge REPORT...", Short: "join the JSON reports of shards",
		Long:    "merge joins the reports that `mqlab test` or `mqlab run` wrote with --shard and --json. The exit code\nis that of the whole run. A missing shard counts as an environment error.\n\n" + exit.Help(nil),
		Example: "  mqlab merge reports/*.json --junit junit.xml", Args: cobra.MinimumNArgs(1),
		RunE: func(_ *cobra.Command, files []string) error { return a.merge(files, f) }}
	f.Flags(c)
	return c
}

func (a *app) merge(files []string, f console.Reports) error {
	a.Judges = true
	if err := f.Check(); err != nil {
		return err
	}
	shards, err := report.LoadShards(files)
	if err != nil {
		return exit.Usagef("%w", err)
	}
	all := &report.Document{Runs: []report.Run{}}
	for i, d := range shards {
		if d == nil {
			d = report.New(version, exit.Environment, []report.Run{{Lab: fmt.Sprintf("shard %d/%d", i+1, len(shards)),
				Outcome: report.Failed, Exit: exit.Environment, Error: "the report is missing"}})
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

func allSkipped(d *report.Document) bool {
	return !slices.ContainsFunc(d.Runs, func(r report.Run) bool { return r.Outcome != assert.Skipped })
}
