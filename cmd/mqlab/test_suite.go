package main

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/mqlab/mqlab/cmd/mqlab/report"
	"github.com/mqlab/mqlab/labs/source"
)

// suiteFlags select among the tests of a configuration file.
type suiteFlags struct {
	config  string
	names   []string
	shard   report.Shard
	reports reports
}

// selected returns the tests to run.
func (s *suiteFlags) selected(given *pflag.FlagSet) ([]*testFlags, error) {
	tests, err := readConfig(s.config, given)
	if err != nil {
		return nil, err
	}
	if given.Changed("name") && len(s.names) == 0 {
		return nil, usage("--name is empty")
	}
	var known []string
	for _, f := range tests {
		known = append(known, f.name)
	}
	for _, name := range s.names {
		if !slices.Contains(known, name) {
			return nil, usage("--name: %s has no test %q%s", s.config, name, source.Nearest(name, known))
		}
	}
	tests = slices.DeleteFunc(tests, func(f *testFlags) bool { return s.names != nil && !slices.Contains(s.names, f.name) })
	return report.Take(&s.shard, tests, func(f *testFlags) string {
		return fmt.Sprint(f.name, f.Dry, f.All, f.FailWrites, f.Only) + strings.Join(slices.Concat(f.strict, f.skip), " ")
	}), nil
}

// suite runs the tests of a configuration file in order. A test that cannot run does not stop the others.
func (a *app) suite(ctx context.Context, s suiteFlags, given *pflag.FlagSet) error {
	s.reports.clear(s.shard)
	tests, err := s.selected(given)
	if err != nil {
		return err
	}
	all, out := report.New(version, exitHeld, []report.Run{}), a.page(s.reports)
	all.Shard = s.shard
	for _, f := range tests {
		fmt.Fprintf(out, "== %s\n", f.name) //nolint:errcheck // a.out records the error
		d, err := a.runTest(ctx, f, out)
		if err != nil {
			a.mention(err)
			d = f.failure(err)
		}
		all.Add(d)
		all.Exit = worst(all.Exit, d.Exit)
		if ctx.Err() != nil {
			all.Exit = exitInterrupted
			break
		}
	}
	all.Overview(out) //nolint:errcheck // as above
	return a.finish(all, s.reports)
}

// failure returns the document of a test that has ended without a verdict.
func (f *testFlags) failure(err error) *report.Document {
	l := f.lab()
	why := filterOf(l).Hide(err.Error())
	d := report.New(version, code(err), []report.Run{{Lab: l.ID, Outcome: report.Failed, Exit: code(err), Error: why}})
	d.Test = &report.Test{Outcome: report.Failed, Summary: "NO VERDICT: " + why, Command: []string{},
		Name: f.name, File: f.definition(), Line: f.line}
	d.Runs[0].Test = f.name
	return d
}
