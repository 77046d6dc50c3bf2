package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/consumertest"
	"github.com/mqlab/mqlab/cmd/mqlab/report"
	"github.com/mqlab/mqlab/cmd/mqlab/timeline"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/runner"
	"github.com/mqlab/mqlab/labs/source"
)

// lab returns the test that the flags describe, without faults.
func (f *testFlags) lab() *labs.Lab {
	product, name := f.driver.Name(), "test-"+f.name
	sc := labs.Scenario{Product: product, Summary: "test of " + strings.Join(f.command, " "), Send: f.send, Key: f.key, Headers: f.headers, Seed: f.seed,
		Settle: source.Duration(f.settle), Test: &labs.Test{Command: f.command, Compose: f.compose, ComposeFile: f.composeFile, Image: f.image, Create: f.create, Env: f.env, Probe: f.probe}}
	sc.SetMessage(f.message)
	sc.Destination.Queue, sc.Destination.Topic = f.queue, f.topic
	if key := "group"; f.group != "" {
		if hasKey(f.driver, "consumer.subscription") {
			key = "subscription"
		}
		sc.Consumer.Settings = brokers.Settings{key: f.group}
	}
	l := &labs.Lab{ID: product + "/" + name, Product: product, Name: name, File: source.File{Path: "test"}, Scenario: sc, Fixtures: map[string]labs.Fixture{}}
	l.Make(labs.FreshNumber())
	return l
}

// runTest runs a checked test, prints its table, and saves its document and its report.
func (a *app) runTest(ctx context.Context, f *testFlags, out io.Writer) (*report.Document, error) {
	o, err := a.opener()
	if err != nil {
		return nil, err
	}
	defer a.close(o)
	p := a.newPool(o, f.choices, f.runFlags, false)
	defer p.Close(ctx)
	l := f.lab()
	if err := os.MkdirAll(filepath.Join(f.runs, l.ID), 0o777); err != nil {
		return nil, environment(fmt.Errorf("create the folder for the test: %w", err))
	}
	verdict := filepath.Join(f.runs, l.ID, report.TestFile)
	os.Remove(verdict) //nolint:errcheck // an earlier verdict must not pass for the verdict of an interrupted test
	r, done, err := p.Take(ctx, l)
	if err != nil {
		return nil, environment(err)
	}
	defer done()
	t := a.engine(o, r, l)
	t.Choice, t.Protocol.Login = f.Choice, f.login
	result, err := t.Run(ctx)
	if err != nil {
		return nil, environment(err)
	}
	for i, run := range result.Runs {
		result.Runs[i].Exit = codeOf(run.Outcome)
	}
	d := report.New(version, codeOf(result.Outcome), result.Runs)
	d.Test, result.Invocation = &result.Test, "mqlab "+source.Shell(os.Args[1:]...)
	f.label(d)
	a.compareAccepted(f, d.Runs)
	d.Table(out) //nolint:errcheck // a.out records the error
	hideSecrets(d, l)
	a.mention(a.writeReport("JSON", verdict, d.JSON))
	a.mention(a.writeTest(d, l, result.Dir, f.report, isHTML(f.report)))
	return d, nil
}

// label adds the test's name and its place in the repository to a document.
func (f *testFlags) label(d *report.Document) {
	files := append([]string{f.file, f.composeFile}, f.command[min(1, len(f.command)):]...)
	for _, file := range slices.Backward(files) {
		if st, err := os.Stat(file); err == nil && st.Mode().IsRegular() {
			d.Test.File = file
		}
	}
	d.Test.Name, d.Test.Line = f.name, f.line
	for i := range d.Runs {
		d.Runs[i].Test = f.name
	}
}

// execute runs a lab's steps or its test.
func (a *app) execute(ctx context.Context, o *compose.Opener, r *runner.Runner, l *labs.Lab) (*evidence.Folder, error) {
	if l.Scenario.Test == nil {
		return r.Run(ctx, l)
	}
	t := a.engine(o, r, l)
	if r.Watch == nil { // several labs share the terminal
		t.Status = func(string) {}
		return t.Repeat(ctx, nil)
	}
	return t.Repeat(ctx, r.Watch(l))
}

// engine prepares a lab's test on the runner's broker.
func (a *app) engine(o *compose.Opener, r *runner.Runner, l *labs.Lab) *consumertest.Test {
	l.Scenario.Timeout = cmp.Or(source.Duration(r.Timeout), l.Scenario.Timeout)
	t := &consumertest.Test{Lab: l, Driver: r.Driver, Broker: r.Control, Protocol: *protocolOf(l.Product), State: r.State, Runs: r.Root, Version: r.Version, Client: r.Client,
		Status: a.progress,
		Say: func(format string, args ...any) {
			a.progress("")
			a.say("%s", source.Printable(fmt.Sprintf(format, args...), ' '))
		}}
	t.Enter = func(ctx context.Context) (io.ReadWriteCloser, func(), error) { return a.enter(ctx, o, t) }
	return t
}

// progress replaces the last line of a terminal.
func (a *app) progress(text string) {
	screen, terminal := timeline.ScreenOf(a.err)
	if !terminal {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	fmt.Fprintf(a.err, "\r%-*.*s\r", screen.Width-1, screen.Width-1, source.Printable(text, ' ')) //nolint:errcheck // progress is optional
}
