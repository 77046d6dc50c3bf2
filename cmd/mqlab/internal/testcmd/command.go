package testcmd

import (
	"cmp"
	"context"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/console"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/internal/dotenv"
	"github.com/mqlab/mqlab/report"
)

func (a *Tester) testCommand() *cobra.Command {
	var f testFlags
	var s suiteFlags
	var helpAll bool
	c := &cobra.Command{
		Use:     "test --message BODY [flags] -- COMMAND...",
		Short:   "take your consumer or service through the hazards of production and report whether it is safe",
		Long:    testHelp + "\n\n" + testExitHelp(),
		Example: testExamples,
	}
	c.RunE = exit.Interruptible(func(ctx context.Context, command []string) error {
		if helpAll {
			return showFullHelp(c)
		}
		a.Judges, f.command, f.began = true, command, time.Now()
		defer a.KeepTalking()()
		single := len(command) > 0 || slices.ContainsFunc([]string{"queue", "topic", "message", "sample", "messages-from", "request", "probe", "compose", "image"}, c.Flags().Changed)
		switch err := cmp.Or(a.Claim(s.reports), a.ClaimPage(f.report), dotenv.Check()); {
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
	console.AliasHTML(c)
	c.Flags().BoolVar(&helpAll, "help-all", false, "print the help with all flags")
	showFlags(c, firstFlags(), "\nmqlab test --help-all lists all flags.\n")
	return c
}

// test runs the test on the command line.
func (a *Tester) test(ctx context.Context, f *testFlags, flags *pflag.FlagSet, r console.Reports) error {
	if len(f.command) == 0 && f.compose+f.image == "" {
		return exit.Usagef("put the program to test after --, as in -- python3 consumer.py (see `mqlab test --help`)")
	}
	if len(f.command) == 1 && flags.ArgsLenAtDash() < 0 && f.message+f.send+f.request+f.sample+f.messagesFrom == "" && IsConfig(ConfigFile) {
		return exit.Usagef("test requires --message, --send or --request; for a test of %s, write --name %s", ConfigFile, f.command[0])
	}
	if err := f.misplacedHazard(); err != nil {
		return err
	}
	d, err := a.learnAndRun(ctx, f, flags, a.Page(r))
	if err != nil {
		return err
	}
	return a.Finish(d, r)
}

// learnAndRun learns what the flags of a test leave open, checks them all, and runs the test.
func (a *Tester) learnAndRun(ctx context.Context, f *testFlags, flags *pflag.FlagSet, out io.Writer) (*report.Document, error) {
	defer a.stopSearched()
	f.runsNext = true
	if err := a.learn(ctx, f, flags); err != nil {
		return nil, err
	}
	tests, err := f.tests()
	if err != nil {
		return nil, err
	}
	return a.runWhole(ctx, tests, out)
}

// testExitHelp describes the exit codes in the words of a test.
func testExitHelp() string {
	words := map[int]string{
		exit.Held:         "SAFE, perhaps with conditions; PASSED, if flags have chosen each omission; or --dry has worked",
		exit.Violated:     "NOT SAFE",
		exit.Usage:        "invalid usage or an invalid " + ConfigFile + ", or a flag is still to be chosen",
		exit.Inconclusive: "INCONCLUSIVE, for example because the baseline run failed; or any other PASSED",
	}
	return exit.Help(words)
}
