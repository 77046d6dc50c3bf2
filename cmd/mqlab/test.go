package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

func (a *app) testCommand() *cobra.Command {
	var f testFlags
	var s suiteFlags
	c := &cobra.Command{
		Use: "test --message BODY [--queue QUEUE] [--probe PROBE] [flags] -- COMMAND...", Short: "take your consumer or service through the hazards of production and report whether it is safe",
		Long: "test runs an unmodified program behind a proxy: first a baseline run, then a series of faults, each\nwith new messages. " +
			"After each fault, test restarts the program and checks that every message was\nhandled exactly once. The queue and the database are not reset.\n\n" +
			"Without --queue or --topic, test learns the broker and the subscription from the program. Without --probe,\n" +
			"the program's tables, keys and files must look as they would without the fault.\n\n" +
			"With --request, test calls a web service. A request that has succeeded needs its row and its event.\n" +
			"A failed request needs both or neither.\n\n" +
			"With --send and --server, and without --queue or --topic, test takes the worker of any job queue through\n" +
			"the hazards. The clocks of the worker and of the servers skip the wait for a lease.\n\n" +
			"Each fault belongs to a hazard: crash, shutdown, connection, errors, instances, slow, workers, resend,\n" +
			"malformed, effects or broker. A failure that only some deployments can meet is a condition of SAFE.\n" +
			"A condition leaves the exit code at 0, unless --strict names its hazard.\n\n" +
			"On Linux with permission to trace, mqlab redirects the program's broker connections to the proxy.\nOtherwise the proxy takes the " +
			"broker's usual port if that port is free, and mqlab replaces every\nbroker address in the program's environment.\n\n" +
			"Without a queue, a topic, a request or a command, test runs the tests in " + configFile + "; see mqlab init.\n\n" + testExitHelp(),
		Example: `  mqlab test --queue payments --message '{"order_id": "order-{n}", "amount": 100}' \
    --probe 'ledger.db: SELECT order_id FROM payments' -- python3 consumer.py
  mqlab test --queue payments --message 'order-{n}' --probe 'exec: cat /data/done' --compose worker
  mqlab test --request 'POST http://localhost:8080/pay' --message '{"order": "order-{n}"}' \
    --probe 'shop.db: SELECT id FROM paid' --broker rabbitmq=auto --create grants -- python3 app.py
  mqlab test --server redis --send 'node add-job.js {n}' --probe 'dir: done' -- node worker.js
  mqlab test --shard 1/4 --json shard-1.json`,
	}
	c.RunE = interruptible(func(ctx context.Context, command []string) error {
		a.judges, f.command = true, command
		single := len(command) > 0 || slices.ContainsFunc([]string{"queue", "topic", "message", "request", "probe", "compose", "image"}, c.Flags().Changed)
		switch err := s.reports.check(); {
		case err != nil:
			return err
		case !single:
			return a.suite(ctx, s, c.Flags())
		case slices.ContainsFunc([]string{"config", "name", "shard"}, c.Flags().Changed):
			return usage("--config, --name and --shard select tests of %s, and do not apply to a test on the command line", configFile)
		}
		return a.test(ctx, &f, c.Flags(), s.reports)
	})
	c.Flags().SetInterspersed(false) // flags after the command belong to the program
	c.Flags().AddFlagSet(f.flags())
	c.Flags().StringVar(&s.config, "config", configFile, "read the tests from `FILE`")
	c.Flags().StringSliceVar(&s.names, "name", nil, "run only the test `NAME` of the file")
	c.Flags().Var(&s.shard, "shard", shardHelp)
	completeProviders(c)
	s.reports.flags(c)
	return c
}

// test runs the test on the command line.
func (a *app) test(ctx context.Context, f *testFlags, flags *pflag.FlagSet, r reports) error {
	if len(f.command) == 0 && f.compose+f.image == "" {
		return usage("put the program to test after --, as in -- python3 consumer.py (see `mqlab test --help`)")
	}
	if len(f.command) == 1 && flags.ArgsLenAtDash() < 0 && f.message+f.send+f.request == "" && isConfig(configFile) {
		return usage("test requires --message, --send or --request; for a test of %s, write --name %s", configFile, f.command[0])
	}
	if err := a.prepare(ctx, f, flags); err != nil {
		return err
	}
	d, err := a.runTest(ctx, f, a.page(r))
	if err != nil {
		return err
	}
	return a.finish(d, r)
}

// prepare learns the missing flags of a test on the command line, and checks all flags.
func (a *app) prepare(ctx context.Context, f *testFlags, flags *pflag.FlagSet) error {
	if err := f.misplacedHazard(); err != nil {
		return err
	}
	if err := a.learn(ctx, f, flags, false); err != nil {
		return err
	}
	return f.complete()
}

// testExitHelp describes the exit codes in the words of a test.
func testExitHelp() string {
	words := map[int]string{
		exitHeld:         "SAFE or PASSED, perhaps with conditions; or the baseline run of --dry has passed",
		exitViolated:     "NOT SAFE",
		exitUsage:        "invalid usage or an invalid " + configFile + ", or a flag is still to be chosen",
		exitInconclusive: "INCONCLUSIVE: the test has proved nothing, for example because the baseline run failed",
	}
	var b strings.Builder
	b.WriteString("Exit codes:\n")
	for _, e := range exitMeaning() {
		fmt.Fprintf(&b, "  %3d  %s\n", e.Code, cmp.Or(words[e.Code], e.Text))
	}
	return b.String()
}
