package main

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/cmd/mqlab/report"
)

const shardHelp = "run only part `I/N` of the selection, such as 1/4; mqlab merge joins the JSON reports"

func (a *app) mergeCommand() *cobra.Command {
	var f reports
	c := &cobra.Command{Use: "merge REPORT...", Short: "join the JSON reports of shards",
		Long:    "merge joins the reports that `mqlab test` or `mqlab run` wrote with --shard and --json. The exit code\nis that of the whole run. A missing shard counts as an environment error.\n\n" + exitHelp(),
		Example: "  mqlab merge reports/*.json --junit junit.xml", Args: cobra.MinimumNArgs(1),
		RunE: func(_ *cobra.Command, files []string) error { return a.merge(files, f) }}
	f.flags(c)
	return c
}

func (a *app) merge(files []string, f reports) error {
	a.judges = true
	if err := f.check(); err != nil {
		return err
	}
	shards, err := report.LoadShards(files)
	if err != nil {
		return usage("%w", err)
	}
	all := &report.Document{Runs: []report.Run{}}
	for i, d := range shards {
		if d == nil {
			d = report.New(version, exitEnvironment, []report.Run{{Lab: fmt.Sprintf("shard %d/%d", i+1, len(shards)),
				Outcome: report.Failed, Exit: exitEnvironment, Error: "the report is missing"}})
		}
		all.Add(d)
		if d.Exit != exitInconclusive || !allSkipped(d) {
			all.Exit = worst(all.Exit, d.Exit)
		}
	}
	if allSkipped(all) {
		all.Exit = worst(all.Exit, exitInconclusive)
	}
	d := report.New(version, all.Exit, all.Runs)
	d.Tests = all.Tests
	d.Overview(a.page(f)) //nolint:errcheck // a.out records the error
	return a.finish(d, f)
}

func allSkipped(d *report.Document) bool {
	return !slices.ContainsFunc(d.Runs, func(r report.Run) bool { return r.Outcome != assert.Skipped })
}
