package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/cmd/mqlab/page"
	"github.com/mqlab/mqlab/cmd/mqlab/report"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
)

func (a *app) assertCommand() *cobra.Command {
	var f reports
	var partial bool
	c := &cobra.Command{
		Use:   "assert RUN...",
		Short: "judge saved runs again",
		Long: "assert judges run folders. If a folder has a run.json, assert uses the lab files recorded there.\n" +
			"Otherwise assert uses the catalogue, so another program can supply the logs as STEP.out.txt files.\n\n" + exitHelp(),
		Example:           "  mqlab assert runs/rabbitmq/consumer-crash/latest\n  mqlab assert runs/*/*/latest --junit junit.xml",
		Args:              cobra.MinimumNArgs(1),
		ValidArgsFunction: runFolders,
		RunE:              func(_ *cobra.Command, dirs []string) error { return a.assert(dirs, partial, f) },
	}
	f.flags(c)
	c.Flags().BoolVar(&partial, "partial", false, "also judge incomplete runs")
	return c
}

func (a *app) assert(dirs []string, partial bool, f reports) error {
	a.judges = true
	if err := f.check(); err != nil {
		return err
	}
	var codes []int
	runs := []report.Run{}
	w := a.page(f)
	rounds := map[string]int{}
	for _, dir := range dirs {
		r, err := a.judgeSaved(dir, partial)
		rounds[r.Lab]++
		r.Round = rounds[r.Lab]
		if err != nil {
			a.say("mqlab: %v", err)
			r.Outcome, r.Error, r.Exit = report.Failed, err.Error(), code(err)
		} else {
			if len(dirs) > 1 {
				fmt.Fprintf(w, "%s  run: %s\n", r.Lab, r.Report.Dir) //nolint:errcheck // a.out records the error
			}
			r.Report.Text(w) //nolint:errcheck // as above
		}
		codes, runs = append(codes, r.Exit), append(runs, r)
	}
	total := worst(codes...)
	a.write(report.New(version, total, runs), f)
	if total != exitHeld {
		return codeError{total, nil}
	}
	return nil
}

// judgeSaved judges a run folder. On error, out holds the fields that could be read.
func (a *app) judgeSaved(dir string, partial bool) (out report.Run, err error) {
	out.Dir = filepath.ToSlash(dir)
	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
		return out, usage("there is no run folder %s", dir)
	}
	run, err := evidence.LoadRun(dir, partial)
	if errors.Is(err, evidence.ErrPartial) {
		return out, codeError{exitInconclusive, fmt.Errorf("%w (use --partial to judge the run anyway)", err)}
	}
	if err != nil {
		return out, environment(err)
	}
	out.Lab = run.Product + "/" + run.Lab
	if r := run.Record; r != nil {
		out.Broker, out.Client, out.Seconds = r.Broker, r.Client, r.Ended.Sub(r.Started).Seconds()
		out.Changed = strings.TrimSpace(r.Changed.String())
	}
	judged, err := a.judge(run)
	if err != nil {
		return out, err
	}
	out.Report = judged.Report
	out.Outcome = out.Report.Outcome()
	out.Exit = codeOf(out.Outcome)
	return out, nil
}

// judge judges a run against its own lab.
func (a *app) judge(run *evidence.Run) (r page.Run, err error) {
	r.Evidence = run
	if r.Lab, err = a.labOf(run); err != nil {
		return r, err
	}
	if r.Driver, err = registry().Driver(run.Product); err != nil {
		return r, usage("%w", err)
	}
	e, err := assert.Read(r.Lab, r.Lab.Vocabulary(r.Driver))
	if err == nil {
		r.Report = assert.Judge(run, e)
	}
	return r, err
}

// labOf returns the lab recorded in the run, or the catalogue's lab if the run has no record.
func (a *app) labOf(run *evidence.Run) (*labs.Lab, error) {
	if run.Record != nil {
		return evidence.Recorded(run.Record, registry())
	}
	c, err := a.catalogue()
	if err != nil {
		return nil, usage("%w", err)
	}
	return c.Load(run.Product + "/" + run.Lab)
}
