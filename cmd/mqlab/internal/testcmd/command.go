package testcmd

import (
	"context"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/console"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
)

func (a *Tester) testCommand() *cobra.Command {
	var f testFlags
	var s suiteFlags
	c := &cobra.Command{
		Use: "test --message BODY [--queue QUEUE] [--probe PROBE] [flags] -- COMMAND...", Short: "take your consumer or service through the hazards of production and report whether it is safe",
		Long: "test runs an unmodified program behind a proxy: first a baseline run, then a series of faults, each\nwith new messages. " +
			"After each fault, test restarts the program and checks that every message was\nhandled exactly once. The queue and the database are not reset.\n\n" +
			"With --sandbox, the program gets private copies of its PostgreSQL, MySQL, MongoDB, Redis and files, and can\nreach no other server.\n\n" +
			"Without --queue or --topic, test learns the broker and the subscription from the program. Without --probe,\n" +
			"the program's tables, keys and files must look as they would without the fault.\n\n" +
			"With --request, test calls a web service. A request that has succeeded needs its row and its event.\n" +
			"A failed request needs both or neither.\n\n" +
			"With --send and --server, and without --queue or --topic, test takes the worker of any job queue through\n" +
			"the hazards. The clocks of the worker and of the servers skip the wait for a lease.\n\n" +
			"Each fault belongs to a hazard: crash, shutdown, connection, errors, instances, slow, workers, resend,\n" +
			"order, malformed, poison, hang, effects or broker. A failure that only some deployments can meet is a\n" +
			"condition of SAFE. A condition leaves the exit code at 0, unless --strict names its hazard.\n\n" +
			"On Linux with permission to trace, mqlab redirects the program's broker connections to the proxy.\nOtherwise the proxy takes the " +
			"broker's usual port if that port is free, and mqlab replaces every\nbroker address in the program's environment.\n\n" +
			"Without a queue, a topic, a request or a command, test runs the tests in " + ConfigFile + "; see mqlab init.\n\n" + testExitHelp(),
		Example: `  mqlab test --queue payments --message '{"order_id": "order-{n}", "amount": 100}' \
    --probe 'ledger.db: SELECT order_id FROM payments' -- python3 consumer.py
  mqlab test --queue payments --message 'order-{n}' --probe 'exec: cat /data/done' --compose worker
  mqlab test --request 'POST http://localhost:8080/pay' --message '{"order": "order-{n}"}' \
    --probe 'shop.db: SELECT id FROM paid' --broker rabbitmq=auto --create grants -- python3 app.py
  mqlab test --server redis --send 'node add-job.js {n}' --probe 'dir: done' -- node worker.js
  mqlab test --shard 1/4 --json shard-1.json
  mqlab test --fail-fast --budget 2m
  mqlab test --split 1/3 --json part-1.json`,
	}
	c.RunE = exit.Interruptible(func(ctx context.Context, command []string) error {
		a.Judges, f.command, f.began = true, command, time.Now()
		defer a.KeepTalking()()
		single := len(command) > 0 || slices.ContainsFunc([]string{"queue", "topic", "message", "sample", "request", "probe", "compose", "image"}, c.Flags().Changed)
		s.reports.Clear(f.split)
		switch err := s.reports.Check(); {
		case err != nil:
			return err
		case !single:
			return a.suite(ctx, s, c.Flags())
		case slices.ContainsFunc([]string{"config", "name", "shard"}, c.Flags().Changed):
			return exit.Usagef("--config, --name and --shard select tests of %s, and do not apply to a test on the command line", ConfigFile)
		}
		return a.test(ctx, &f, c.Flags(), s.reports)
	})
	c.Flags().SetInterspersed(false) // flags after the command belong to the program
	c.Flags().AddFlagSet(f.flags())
	c.Flags().StringVar(&s.config, "config", ConfigFile, "read the tests from `FILE`")
	c.Flags().StringSliceVar(&s.names, "name", nil, "run only the test `NAME` of the file")
	c.Flags().Var(&s.shard, "shard", console.ShardHelp)
	console.CompleteProviders(c)
	s.reports.Flags(c)
	groupFlags(c)
	return c
}

// test runs the test on the command line.
func (a *Tester) test(ctx context.Context, f *testFlags, flags *pflag.FlagSet, r console.Reports) error {
	if len(f.command) == 0 && f.compose+f.image == "" {
		return exit.Usagef("put the program to test after --, as in -- python3 consumer.py (see `mqlab test --help`)")
	}
	if len(f.command) == 1 && flags.ArgsLenAtDash() < 0 && f.message+f.send+f.request+f.sample == "" && IsConfig(ConfigFile) {
		return exit.Usagef("test requires --message, --send or --request; for a test of %s, write --name %s", ConfigFile, f.command[0])
	}
	if err := a.prepare(ctx, f, flags); err != nil {
		return err
	}
	d, err := a.runTest(ctx, f, a.Page(r))
	if err != nil {
		return err
	}
	return a.Finish(d, r)
}

// prepare learns the missing flags of a test on the command line, and checks all flags.
func (a *Tester) prepare(ctx context.Context, f *testFlags, flags *pflag.FlagSet) error {
	if err := f.misplacedHazard(); err != nil {
		return err
	}
	if err := a.learn(ctx, f, flags); err != nil {
		return err
	}
	return f.complete()
}

// testExitHelp describes the exit codes in the words of a test.
func testExitHelp() string {
	words := map[int]string{
		exit.Held:         "SAFE or PASSED, perhaps with conditions; or the baseline run of --dry has passed",
		exit.Violated:     "NOT SAFE",
		exit.Usage:        "invalid usage or an invalid " + ConfigFile + ", or a flag is still to be chosen",
		exit.Inconclusive: "INCONCLUSIVE: the test has proved nothing, for example because the baseline run failed",
	}
	return exit.Help(words)
}
