package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/console"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/report/page"
	"github.com/mqlab/mqlab/report/testreport"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/history"
)

func (a *app) assertCommand() *cobra.Command {
	var f console.Reports
	var partial bool
	c := &cobra.Command{
		Use:   "assert RUN|TEST...",
		Short: "judge saved runs and tests again",
		Long: "assert judges run folders. If a folder has a run.json, assert uses the lab files recorded there.\n" +
			"Otherwise assert uses the catalogue, so another program can supply the logs as STEP.out.txt files.\n\n" +
			"For the folder of a test, or for its " + history.File + " alone, assert judges the whole test again.\n\n" +
			exit.Help(nil),
		Example: "  mqlab assert runs/rabbitmq/consumer-crash/latest\n  mqlab assert runs/*/*/latest --junit junit.xml\n" +
			"  mqlab assert runs/rabbitmq/test-payments",
		Args:              cobra.MinimumNArgs(1),
		ValidArgsFunction: runFolders,
		RunE:              func(_ *cobra.Command, dirs []string) error { return a.assert(dirs, partial, f) },
	}
	f.Flags(c)
	c.Flags().BoolVar(&partial, "partial", false, "also judge incomplete runs")
	return c
}

func (a *app) assert(dirs []string, partial bool, f console.Reports) error {
	a.Judges = true
	if err := a.Claim(f); err != nil {
		return err
	}
	all, w := report.New(version, exit.Held, []report.Run{}), a.Page(f)
	rounds := map[string]int{}
	for _, dir := range dirs {
		var r report.Run
		var err error
		if file := historyIn(dir); file == "" {
			r, err = a.judgeSaved(dir, partial)
		} else if err = a.assertTest(file, all, len(dirs) > 1, w); err == nil {
			continue
		}
		rounds[r.Lab]++
		r.Dir, r.Round = filepath.ToSlash(dir), rounds[r.Lab]
		if err != nil {
			a.Say("mqlab: %v", err)
			r.Outcome, r.Error, r.Exit = report.Failed, err.Error(), exit.Code(err)
		} else {
			if len(dirs) > 1 {
				fmt.Fprintf(w, "%s  run: %s\n", r.Lab, r.Report.Dir) //nolint:errcheck // a.Out records the error
			}
			r.Report.Text(w) //nolint:errcheck // as above
		}
		all.Exit, all.Runs = exit.Worst(all.Exit, r.Exit), append(all.Runs, r)
	}
	d := report.New(version, all.Exit, all.Runs)
	d.Test, d.Tests = all.Test, all.Tests
	return a.Finish(d, f)
}

// assertTest judges a history, prints its table, and adds the test to a document.
func (a *app) assertTest(file string, all *report.Document, several bool, w io.Writer) error {
	t, err := testreport.Load(file)
	if err != nil {
		return exit.EnvironmentError(err)
	}
	d := t.Document(t.Runs(), exit.CodeOf)
	if all.Exit = exit.Worst(all.Exit, d.Exit); several {
		fmt.Fprintf(w, "== %s\n", source.Printable(file, ' ')) //nolint:errcheck // a.Out records the error
		all.Add(d)
	} else {
		all.Test, all.Runs = d.Test, d.Runs
	}
	d.GlanceFor(w, a.Width()) //nolint:errcheck // as above
	return nil
}

// judgeSaved judges a run folder. On error, out holds the fields that could be read.
func (a *app) judgeSaved(dir string, partial bool) (out report.Run, err error) {
	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
		return out, exit.Usagef("there is no run folder %s", dir)
	}
	run, err := evidence.LoadRun(dir, partial)
	if errors.Is(err, evidence.ErrPartial) {
		return out, exit.With(exit.Inconclusive, fmt.Errorf("%w (use --partial to judge the run anyway)", err))
	}
	if err != nil {
		return out, exit.EnvironmentError(err)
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
	out.Exit = exit.CodeOf(out.Outcome)
	return out, nil
}

// judge judges a run against its own lab.
func (a *app) judge(run *evidence.Run) (r page.Run, err error) {
	r.Evidence = run
	if r.Lab, err = a.labOf(run); err != nil {
		return r, err
	}
	if r.Driver, err = products.DriverOf(run.Product); err != nil {
		return r, exit.Usagef("%w", err)
	}
	e, err := assert.Read(r.Lab, r.Lab.Vocabulary(r.Driver))
	if err == nil {
		r.Report = assert.Judge(run, e)
	}
	return r, err
}

// labOf returns the lab recorded in the run, or the catalogue's lab if the run has no record.
func (a *app) labOf(run *evidence.Run) (*scenario.Lab, error) {
	if run.Record != nil {
		return evidence.Recorded(run.Record, products.Registry())
	}
	c, err := a.catalogue()
	if err != nil {
		return nil, exit.Usagef("%w", err)
	}
	return c.Load(run.Product + "/" + run.Lab)
}
