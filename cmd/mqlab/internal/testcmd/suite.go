package testcmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/console"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/history"
)

// suiteFlags select among the tests of a configuration file.
type suiteFlags struct {
	config  string
	names   []string
	shard   report.Shard
	reports console.Reports
}

// selected returns the tests to run.
func (s *suiteFlags) selected(given *pflag.FlagSet) ([]*testFlags, error) {
	tests, err := readConfig(s.config, given)
	if err != nil {
		return nil, err
	}
	if given.Changed("name") && len(s.names) == 0 {
		return nil, exit.Usagef("--name is empty")
	}
	excludeOthers(tests)
	var known []string
	for _, f := range tests {
		known = append(known, f.name)
	}
	for _, name := range s.names {
		if !slices.Contains(known, name) {
			return nil, exit.Usagef("--name: %s has no test %q%s", s.config, name, source.Nearest(name, known))
		}
	}
	tests = slices.DeleteFunc(tests, func(f *testFlags) bool { return s.names != nil && !slices.Contains(s.names, f.name) })
	return report.Take(&s.shard, tests, func(f *testFlags) string {
		return fmt.Sprint(f.name, f.Dry, f.All, f.FailWrites, f.Only) + strings.Join(slices.Concat(f.strict, f.assume, f.skip), " ")
	}), nil
}

// excludeOthers lets each test leave out the subscriptions that another test of the same program feeds.
func excludeOthers(tests []*testFlags) {
	for _, f := range tests {
		for _, other := range tests {
			isSameProgram := slices.Equal(f.command, other.command) && f.compose+f.image == other.compose+other.image
			if other != f && isSameProgram && !other.DryByFile {
				f.asRead().Exclude = slices.Concat(f.asRead().Exclude, other.asRead().destinations())
			}
		}
	}
}

// asRead returns the test for which a stand-in stands, or else the test itself.
func (f *testFlags) asRead() *testFlags {
	if f.unsurveyed != nil {
		return f.unsurveyed.test
	}
	return f
}

// destinations returns the queues and topics that a test is known to feed before it has run.
func (f *testFlags) destinations() []string {
	names := []string{f.queue + f.topic}
	if f.group != "" {
		names = append(names, history.InGroup(f.topic, f.group))
	}
	for _, n := range f.next {
		names = append(names, n.Queue+n.Topic)
	}
	for _, s := range f.recorded.Messages {
		names = append(names, cmp.Or(f.queue+f.topic, s.To))
	}
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return name == "" })
}

// runSaved runs a test of the configuration file.
func (a *Tester) runSaved(ctx context.Context, f *testFlags, out io.Writer) (*report.Document, error) {
	a.said.Clear()
	f.asRead().began = time.Now()
	if u := f.unsurveyed; u != nil {
		return a.learnAndRun(ctx, u.test, u.flags, out)
	}
	return a.runWhole(ctx, []*testFlags{f}, out)
}

// suite runs the tests of a configuration file in order. A test that cannot run does not stop the others.
func (a *Tester) suite(ctx context.Context, s suiteFlags, given *pflag.FlagSet) error {
	tests, err := s.selected(given)
	for _, f := range tests {
		err = cmp.Or(err, a.ClaimPage(f.report))
	}
	if err != nil {
		return err
	}
	all, out := report.New(a.Version, exit.Held, []report.Run{}), a.Page(s.reports)
	all.Shard = s.shard
	for _, f := range tests {
		fmt.Fprintf(out, "== %s\n", f.name) //nolint:errcheck // a.Out records the error
		d, err := a.runSaved(ctx, f, out)
		if err != nil {
			a.Mention(err)
			d = a.failure(f, err)
		}
		all.Add(d)
		if len(tests) == 1 {
			all.LastLine = d.LastLine
		}
		all.Exit = exit.Worst(all.Exit, d.Exit)
		if ctx.Err() != nil {
			all.Exit = exit.Interrupted
			break
		}
	}
	if all.LastLine == "" {
		all.Overview(out) //nolint:errcheck // as above
	}
	return a.Finish(all, s.reports)
}

// failure returns the document of a test that has ended without a verdict.
func (a *Tester) failure(f *testFlags, err error) *report.Document {
	l := f.lab()
	why := filterOf(l).Hide(err.Error())
	d := report.New(a.Version, exit.Code(err), []report.Run{{Lab: l.ID, Outcome: report.Failed, Exit: exit.Code(err), Error: why}})
	d.Test = &report.Test{Outcome: report.Failed, Summary: report.NoVerdict + why, Command: []string{},
		Name: f.name, File: f.definition(), Line: f.line, Meeting: f.Meeting}
	d.Runs[0].Test = f.name
	if f.Part.Count > 0 {
		d.Test.Part = &report.Part{Index: f.Part.Index, Count: f.Part.Count}
	}
	return d
}
