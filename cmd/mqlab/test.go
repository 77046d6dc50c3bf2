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
		Use: "test --queue QUEUE --message BODY --probe PROBE -- COMMAND...", Short: "crash your consumer at every critical point and report whether it is safe",
		Long: "test runs an unmodified program behind a proxy: first a baseline run, then a series of faults, each\nwith new messages. " +
			"After each fault, test restarts the program and checks that every message was\nhandled exactly once. The queue and the database are not reset.\n\n" +
			"On Linux with permission to trace, mqlab redirects the program's broker connections to the proxy.\nOtherwise the proxy takes the " +
			"broker's usual port if that port is free, and mqlab replaces every\nbroker address in the program's environment.\n\n" + exitHelp(),
		Example: `  mqlab test --queue payments --message '{"order_id": "order-{n}", "amount": 100}' \
    --probe 'ledger.db: SELECT order_id FROM payments' -- python3 consumer.py`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				return usage("put the program to test after --, as in -- python3 consumer.py")
			}
			return nil
		},
		RunE: interruptible(func(ctx context.Context, args []string) error { return a.test(ctx, args, f) }),
	}
	c.Flags().SetInterspersed(false) // flags after the command belong to the program
	c.Flags().StringVar(&f.queue, "queue", "", "`QUEUE` that the program reads")
	c.Flags().StringVar(&f.topic, "topic", "", "`TOPIC` that the program reads, instead of --queue")
	c.Flags().StringVar(&f.group, "group", "", "consumer `GROUP` or subscription that the program uses for --topic")
	c.Flags().StringVar(&f.message, "message", "", "message `BODY`, or @FILE; {n} is replaced by a unique number")
	c.Flags().StringVar(&f.key, "key", "", "message `KEY`, containing {n} (default: the word in --message that contains {n})")
	c.Flags().StringArrayVar(&f.headers, "header", nil, "add the header or property `NAME=TEXT` to each message; TEXT may contain {n}")
	c.Flags().StringVar(&f.probe, "probe", "", "`PROBE` that lists the processed messages: 'FILE: SELECT key FROM table' (SQLite), 'postgres://USER@HOST/DATABASE: SELECT ...', an http:// URL, 'exec: COMMAND', or sent (the messages that the program published)")
	c.Flags().StringVar(&f.seed, "seed", "", "SQL or command to run before each message is sent: 'FILE: INSERT ... {n} ...' or 'exec: COMMAND'")
	c.Flags().StringVar(&f.send, "send", "", "send each message by running `COMMAND`, instead of --message; {n} is replaced by a unique number")
	c.Flags().StringVar(&f.report, "report", "", "also write a report for reviewers to `FILE`: a web page if the name ends in .html, otherwise Markdown")
	c.Flags().StringArrayVar(&f.env, "env", nil, "set `NAME=VALUE` in the program's environment; ${broker.url}, ${broker.host} and ${broker.port} refer to the proxy")
	c.Flags().DurationVar(&f.settle, "settle", 0, "how long to wait for late writes before a message counts as lost (default: measured in the baseline run, at least 1s)")
	c.Flags().BoolVar(&f.all, "all", false, "inject more faults: every crash point; at the first, middle and last message; a freeze until the broker drops the program; a broker restart; a topic replay; two instances at once")
	c.Flags().StringVar(&f.stop, "stop", stopMain, "the `PROCESSES` that get SIGTERM in production: main (Docker, Kubernetes) or group (systemd, Ctrl-C)")
	c.Flags().BoolVar(&f.dry, "dry", false, "only the baseline run, without faults")
	c.Flags().StringArrayVar(&f.broker, "broker", nil, "`BROKER` to use: auto, real (never simulated), container, native, simulated or a URL; to select the product: pulsar=native (default: $MQLAB_BROKER, or auto)")
	c.Flags().StringVar(&f.runs, "runs", "runs", "write run folders to `DIR`")
	c.Flags().DurationVar(&f.timeout, "timeout", 0, "how long to wait for the program to start or to finish the next message (default 70s)")
	completeProviders(c)
	f.reports.flags(c)
	return c
}

// choose sets f.driver to the product named by --broker, as in kafka=native. The default is
// the first product that has a proxy and the requested kind of destination.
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
		return usage("no broker with a %s has a proxy yet", strings.TrimPrefix(key, "destination."))
	}
	f.driver = cmp.Or(f.driver, fit[0])
	return nil
}

func hasKey(d brokers.Driver, name string) bool {
	return slices.ContainsFunc(d.Keys(), func(k brokers.Key) bool { return k.Name == name })
}

func (f *testFlags) validate() error {
	if err := f.reports.check(); err != nil {
		return err
	}
	incomplete := (f.queue == "") == (f.topic == "") || (f.message == "") == (f.send == "") || f.probe == ""
	if incomplete {
		return usage("test requires --queue or --topic, --message or --send, and --probe; see `mqlab test --help`")
	}
	if min(f.settle, f.timeout) < 0 || max(f.settle, f.timeout) > source.MaxDuration {
		return usage("--settle and --timeout must be between 0 and 24h")
	}
	if f.stop != stopMain && f.stop != stopGroup {
		return usage("--stop must be main or group, not %q", f.stop)
	}
	return nil
}

func (a *app) test(ctx context.Context, command []string, f testFlags) error {
	a.judges = true
	if err := f.validate(); err != nil {
		return err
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
