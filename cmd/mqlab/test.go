package main

import (
	"cmp"
	"context"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/labs/source"
)

// testFlags are the flags of `mqlab test`.
type testFlags struct {
	runFlags
	command, env, headers []string
	driver                brokers.Driver
	queue, topic, group   string
	message, send, key    string
	seed, probe           string
	settle                time.Duration
	report, stop          string
	dry, all              bool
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
			"On Linux, the program's connections lead to the proxy whatever address it uses. Elsewhere the proxy takes the\n" +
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
	c.Flags().StringVar(&f.queue, "queue", "", "the `QUEUE` that the program reads")
	c.Flags().StringVar(&f.topic, "topic", "", "or the `TOPIC`")
	c.Flags().StringVar(&f.group, "group", "", "the consumer `GROUP` in which it reads the topic")
	c.Flags().StringVar(&f.message, "message", "", "the `BODY` of a message, with {n} where a number makes it one of its own; or @FILE")
	c.Flags().StringVar(&f.key, "key", "", "the `KEY` of a message, with {n} in it; by itself the word around the message's {n}")
	c.Flags().StringArrayVar(&f.headers, "header", nil, "what else a message carries, `NAME=TEXT`: a header or property, with {n} in it")
	c.Flags().StringVar(&f.probe, "probe", "", "how to read what was done: 'FILE: SELECT key FROM table' of SQLite, 'postgres://USER@HOST/DATABASE: SELECT ...', an http:// address, 'exec: COMMAND', or sent: what the program itself has published")
	c.Flags().StringVar(&f.seed, "seed", "", "what a message needs to find, written before it is sent: 'FILE: INSERT ... {n} ...', or 'exec: COMMAND'")
	c.Flags().StringVar(&f.send, "send", "", "instead of --message: the `COMMAND` of a producer of your own, run once for each message, with {n} in it")
	c.Flags().StringVar(&f.report, "report", "", "write what was found into a `FILE` of Markdown too, for a review")
	c.Flags().StringArrayVar(&f.env, "env", nil, "a variable for the program, `NAME=VALUE`; ${broker.url}, ${broker.host} and ${broker.port} are the proxy's")
	c.Flags().DurationVar(&f.settle, "settle", 0, "how long to wait for late writes before a message counts as lost (default: measured in the baseline run, at least 1s)")
	c.Flags().BoolVar(&f.all, "all", false, "more faults: every crash point, at the first, middle and last message, frozen and taken for dead, a restart of the broker, a topic read again, two instances at once")
	c.Flags().StringVar(&f.stop, "stop", stopMain, "the `PROCESSES` that get SIGTERM in production: main (Docker, Kubernetes) or group (systemd, Ctrl-C)")
	c.Flags().BoolVar(&f.dry, "dry", false, "only the baseline run, without faults")
	c.Flags().StringArrayVar(&f.broker, "broker", nil, "auto, real, container, native, embedded or a `URL`")
	c.Flags().StringVar(&f.runs, "runs", "runs", "the `DIR` of the run folders")
	c.Flags().DurationVar(&f.timeout, "timeout", 0, "how long to wait for a start or for the next finished message (default 70s)")
	completeProviders(c)
	f.reports.flags(c)
	return c
}

// choose finds the broker: the first that has queues, or topics, and a proxy; or
// the one that --broker names, as in kafka=native.
func (f *testFlags) choose() error {
	key := "destination.queue"
	if f.topic != "" {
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
				f.driver = p.driver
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
	f.driver = cmp.Or(f.driver, fit[0])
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
	if (f.queue == "") == (f.topic == "") || (f.message == "") == (f.send == "") || f.probe == "" {
		return usage("--queue or --topic, --message or --send, and --probe say what to test; see `mqlab test --help`")
	}
	if min(f.settle, f.timeout) < 0 || max(f.settle, f.timeout) > source.MaxDuration {
		return usage("--settle and --timeout must be between 0 and 24h")
	}
	if f.stop != stopMain && f.stop != stopGroup {
		return usage("--stop must be main or group, not %q", f.stop)
	}
	if err := f.choose(); err != nil {
		return err
	}
	if file, ok := strings.CutPrefix(f.message, "@"); ok {
		b, err := os.ReadFile(file)
		if err != nil {
			return usage("--message: %w", err)
		}
		f.message = string(b)
	}
	f.command = command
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
	return a.runTest(ctx, f, p)
}
