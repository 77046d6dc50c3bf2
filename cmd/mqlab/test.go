package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mqlab/brokers"
	"mqlab/cmd/mqlab/consumertest"
	"mqlab/cmd/mqlab/report"
	"mqlab/cmd/mqlab/trial"
	"mqlab/compose"
	"mqlab/labs/source"
)

// testFlags are the flags of `mqlab test`.
type testFlags struct {
	runFlags
	trial.Program
	report, stop string
	dry, all     bool
}

// The values of --stop.
const (
	stopMain  = "main"
	stopGroup = "group"
)

func (a *app) testCommand() *cobra.Command {
	f := testFlags{runFlags: runFlags{repeat: 1, parallel: 1}}
	c := &cobra.Command{
		Use: "test --queue QUEUE --message BODY --probe PROBE -- COMMAND...", Short: "kill a consumer of your own at every point that matters, and say whether it is safe",
		Long: "test runs an unmodified program behind a proxy: first a baseline run, then one fault after another, each with new messages.\n" +
			"It restarts the program after each fault and checks that every message was handled exactly once. Nothing is reset.\n\n" +
			"On RabbitMQ and Linux, the program's connections lead to the proxy whatever address it uses. Elsewhere the proxy takes the\n" +
			"broker's usual port if that port is free, and replaces every broker address in the program's environment.\n\n" + exitHelp(),
		Example: `  mqlab test --queue payments --message '{"order_id": "order-{n}", "amount": 100}' \
    --probe 'ledger.db: SELECT order_id FROM payments' -- python3 consumer.py`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				return usage("put the program to be tested behind --, as in -- python3 consumer.py")
			}
			return nil
		},
		RunE: waiting(func(ctx context.Context, args []string) error { return a.test(ctx, args, f) }),
	}
	c.Flags().SetInterspersed(false) // what follows the program is the program's
	c.Flags().StringVar(&f.Queue, "queue", "", "the `QUEUE` that the program reads")
	c.Flags().StringVar(&f.Topic, "topic", "", "or the `TOPIC`")
	c.Flags().StringVar(&f.Group, "group", "", "the consumer `GROUP` in which it reads the topic")
	c.Flags().StringVar(&f.Message, "message", "", "the `BODY` of a message, with {n} where a number makes it one of its own; or @FILE")
	c.Flags().StringVar(&f.Key, "key", "", "the `KEY` of a message, with {n} in it; by itself the word around the message's {n}")
	c.Flags().StringArrayVar(&f.Headers, "header", nil, "what else a message carries, `NAME=TEXT`: a header or property, with {n} in it")
	c.Flags().StringVar(&f.Probe, "probe", "", "how to read what was done: 'FILE: SELECT key FROM table' of SQLite, 'postgres://USER@HOST/DATABASE: SELECT ...', an http:// address, 'exec: COMMAND', or sent: what the program itself has published")
	c.Flags().StringVar(&f.Seed, "seed", "", "what a message needs to find, written before it is sent: 'FILE: INSERT ... {n} ...', or 'exec: COMMAND'")
	c.Flags().StringVar(&f.Send, "send", "", "instead of --message: the `COMMAND` of a producer of your own, run once for each message, with {n} in it")
	c.Flags().StringVar(&f.report, "report", "", "write what was found into a `FILE` of Markdown too, for a review")
	c.Flags().StringArrayVar(&f.Env, "env", nil, "a variable for the program, `NAME=VALUE`; ${broker.url}, ${broker.host} and ${broker.port} are the proxy's")
	c.Flags().DurationVar(&f.Settle, "settle", 0, "how long to wait for late writes before a message counts as lost (default: measured in the baseline run, at least 1s)")
	c.Flags().BoolVar(&f.all, "all", false, "more faults: every crash point, at the first, middle and last message, frozen and taken for dead, a restart of the broker, a topic read again from its beginning, two instances at once")
	c.Flags().StringVar(&f.stop, "stop", stopMain, "the `PROCESSES` that get SIGTERM in production: main (Docker, Kubernetes) or group (systemd, Ctrl-C)")
	c.Flags().BoolVar(&f.dry, "dry", false, "only the baseline run, without faults")
	c.Flags().StringArrayVar(&f.broker, "broker", nil, "auto, real, container, native, embedded or a `URL`")
	c.Flags().StringVar(&f.runs, "runs", "runs", "the `DIR` of the run folders")
	c.Flags().DurationVar(&f.timeout, "timeout", 0, "how long to wait for a start or for the next finished message (default 70s); with --topic, the limit for each fault (default 3m)")
	completeProviders(c)
	f.reports.flags(c)
	return c
}

// choose finds the broker: the first that has queues, or topics, and a proxy; or
// the one that --broker names, as in kafka=native.
func (f *testFlags) choose() error {
	key := "destination.queue"
	if f.Topic != "" {
		key = "destination.topic"
	}
	var fit []brokers.Driver
	for _, p := range products() {
		name := p.driver.Name()
		has := hasKey(p.driver, key)
		named := slices.ContainsFunc(f.broker, func(b string) bool {
			return strings.HasPrefix(b, name+"=") || strings.HasPrefix(b, p.driver.Scheme()+"://")
		})
		if has && p.wire != nil {
			fit = append(fit, p.driver)
			if named {
				f.Driver = p.driver
			}
		}
	}
	for _, p := range products() {
		if n := p.driver.Name(); !slices.Contains(fit, p.driver) && slices.ContainsFunc(f.broker, func(b string) bool { return strings.HasPrefix(b, n+"=") }) {
			return usage("--broker: %s has no %s", n, strings.TrimPrefix(key, "destination."))
		}
	}
	if len(fit) == 0 {
		return usage("no broker with a %s can stand behind a proxy yet", strings.TrimPrefix(key, "destination."))
	}
	f.Driver = cmp.Or(f.Driver, fit[0])
	return nil
}

func hasKey(d brokers.Driver, name string) bool {
	return slices.ContainsFunc(d.Keys(), func(k brokers.Key) bool { return k.Name == name })
}

func (a *app) test(ctx context.Context, command []string, f testFlags) error {
	a.judges = true
	if err := f.reports.check(); err != nil {
		return err
	}
	if (f.Queue == "") == (f.Topic == "") || (f.Message == "") == (f.Send == "") || f.Probe == "" {
		return usage("--queue or --topic, --message or --send, and --probe say what to test; see `mqlab test --help`")
	}
	if min(f.Settle, f.timeout) < 0 || max(f.Settle, f.timeout) > source.MaxDuration {
		return usage("--settle and --timeout must be between 0 and 24h")
	}
	if f.stop != stopMain && f.stop != stopGroup {
		return usage("--stop must be main or group, not %q", f.stop)
	}
	if err := f.choose(); err != nil {
		return err
	}
	if file, ok := strings.CutPrefix(f.Message, "@"); ok {
		b, err := os.ReadFile(file)
		if err != nil {
			return usage("--message: %w", err)
		}
		f.Message = string(b)
	}
	f.Command, f.Setup = command, protocolOf(f.Driver.Name()).Expects
	choices, err := compose.ParseChoices(registry(), f.broker)
	if err != nil {
		return usage("--broker: %w", err)
	}
	opener, err := a.opener()
	if err != nil {
		return err
	}
	defer a.close(opener)
	p := &pool{app: a, opener: opener, choices: choices, flags: f.runFlags, several: true, shared: map[string]*shared{}}
	defer p.close(ctx)
	if protocolOf(f.Driver.Name()).Greeting != "" {
		return a.testTraced(ctx, f, p)
	}
	dir := filepath.Join(f.runs, f.Driver.Name(), "test-"+consumertest.Kebab(f.Queue+f.Topic))
	t := trial.Trial{Program: f.Program, Dry: f.dry, All: f.all, Out: a.page(f.reports), Say: a.say,
		Lab: func(ctx context.Context, name, text string) (report.Run, string, error) {
			file := filepath.Join(dir, consumertest.Kebab(name)+".yaml")
			run, err := a.runText(ctx, file, text, p)
			return run, file, err
		}}
	found, err := t.Run(ctx)
	if err != nil {
		if classified := (codeError{}); !errors.As(err, &classified) {
			return environment(err)
		}
		return err
	}
	return a.tell(found, f)
}

// runText writes a lab, with messages that no other has, and runs it.
func (a *app) runText(ctx context.Context, file, text string, p *pool) (run report.Run, err error) {
	dir := filepath.Dir(file)
	if err = os.MkdirAll(dir, 0o777); err == nil {
		err = os.WriteFile(file, []byte(text), 0o666)
	}
	if err != nil {
		return run, environment(fmt.Errorf("write the lab of a death: %w", err))
	}
	c, err := a.catalogue()
	if err != nil {
		return run, usage("%w", err)
	}
	l, err := c.LoadFile(file)
	if err != nil {
		return run, usage("%w", err)
	}
	l.Name = filepath.Base(dir)
	e, err := read(l)
	if err != nil {
		return run, usage("%w", err)
	}
	res := a.runOne(ctx, job{lab: l, expected: e, round: 1}, p)
	if ctx.Err() != nil {
		return run, codeError{exitInterrupted, fmt.Errorf("interrupted; what the program has written stays, for messages with numbers up to %d", res.lab.First+int64(len(l.Fixtures))-1)}
	}
	if res.err != nil {
		return run, codeError{res.code, res.err}
	}
	return res.run(), nil
}

// tell writes the reports that were asked for, and returns the exit code as an error.
func (a *app) tell(r *trial.Result, f testFlags) error {
	var runs []report.Run
	for _, d := range r.Findings {
		d.Run.Exit = codeOf(d.Outcome)
		runs = append(runs, d.Run)
	}
	total := codeOf(r.Outcome)
	a.write(report.New(version, total, runs), f.reports)
	if f.report != "" {
		if err := os.WriteFile(f.report, r.Markdown(), 0o666); err != nil {
			a.say("mqlab: write the report: %v", err) // the verdict stands
		}
	}
	if total == exitHeld {
		return nil
	}
	return codeError{total, nil}
}
