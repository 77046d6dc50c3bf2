package main

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/cmd/mqlab/interactive"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/console"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// runFlags are the flags of `mqlab run`.
type runFlags struct {
	broker   []string
	runs     string
	repeat   int
	parallel int
	timeout  time.Duration
	reports  console.Reports
	shard    report.Shard
	keep     bool
	evidence bool
	change   scenario.Change
	at       string
	choices  []compose.Choice // from broker
}

func (a *app) runCommand() *cobra.Command {
	var f runFlags
	c := &cobra.Command{
		Use:   "run LAB...",
		Short: "run labs and judge the results",
		Long: "run runs labs and judges each against its expected file. LAB is BROKER/NAME, a glob such as\n'rabbitmq/*', or a file.\n\n" +
			"The report goes to standard output and progress to standard error. Each run leaves a folder that\n`mqlab assert` can judge again.\n\n" +
			"The page of two or three runs shows them side by side. More runs get an index.\n\n" + exit.Help(nil),
		Example: "  mqlab run rabbitmq/consumer-crash\n  mqlab run 'rabbitmq/*' --broker native --repeat 5\n  mqlab run 'kafka/*' --broker real --junit junit.xml",
		Args:    cobra.MinimumNArgs(1), ValidArgsFunction: a.labNames,
		RunE: exit.Interruptible(func(ctx context.Context, args []string) error { return a.run(ctx, args, f) }),
	}
	f.commonFlags(c)
	a.hideFlag(c)
	c.Flags().BoolVar(&f.keep, "keep", false, "leave the broker running after the run (stop it with mqlab broker down)")
	c.Flags().IntVar(&f.repeat, "repeat", 1, "run each lab `N` times")
	c.Flags().Var(&f.shard, "shard", console.ShardHelp)
	f.reports.Flags(c)
	c.Flags().BoolVar(&f.evidence, "evidence", false, evidenceHelp)
	c.Flags().StringVar(&f.change.Design, "design", "", "give the consumers or the producers this `DESIGN` instead of the lab's (see mqlab help designs)")
	c.Flags().StringVar(&f.at, "at", "", "inject the lab's fault at `CHECKPOINT` instead (see mqlab help checkpoints)")
	c.Flags().StringVar(&f.change.Hold, "hold", "", "pause consumers at `CHECKPOINT[:MESSAGE]` (or any) and ask how to continue")
	c.RegisterFlagCompletionFunc("design", cobra.FixedCompletions(scenario.AllDesignNames(), cobra.ShellCompDirectiveNoFileComp)) //nolint:errcheck // the flag exists
	checkpoints := []string{scenario.HoldAny}
	for _, cp := range gate.Checkpoints() {
		checkpoints = append(checkpoints, string(cp))
	}
	c.RegisterFlagCompletionFunc("at", cobra.FixedCompletions(checkpoints[1:], cobra.ShellCompDirectiveNoFileComp)) //nolint:errcheck // as above
	c.RegisterFlagCompletionFunc("hold", cobra.FixedCompletions(checkpoints, cobra.ShellCompDirectiveNoFileComp))   //nolint:errcheck // as above
	return c
}

// commonFlags adds the flags of run and table.
func (f *runFlags) commonFlags(c *cobra.Command) {
	c.Flags().StringArrayVar(&f.broker, "broker", nil, "`BROKER` to use: auto, real (never simulated, and a skip is an error), container, native, simulated or a URL; per product: rabbitmq=native (default: $MQLAB_BROKER, or auto)")
	console.CompleteProviders(c)
	c.Flags().StringVar(&f.runs, "runs", "runs", "write run folders to `DIR`")
	c.Flags().IntVar(&f.parallel, "parallel", 0, "run `N` labs side by side (default: two for each core on simulated brokers, otherwise one)")
	c.Flags().DurationVar(&f.timeout, "timeout", 0, "time limit for each run (default: the lab's timeout, or 60s)")
	f.reports.PageFlags(c)
}

// resolve validates the flags that do not depend on the labs, and parses --at and --broker.
func (f *runFlags) resolve() error {
	switch {
	case f.repeat < 1:
		return exit.Usagef("--repeat must be at least 1")
	case f.parallel < 0:
		return exit.Usagef("--parallel must not be negative")
	case f.timeout < 0:
		return exit.Usagef("--timeout must not be negative")
	}
	if f.change.Hold != "" {
		tty, err := interactive.Terminal()
		if err != nil {
			return exit.Usagef("--hold requires a terminal: %w", err)
		}
		defer tty.Close() //nolint:errcheck // opened only as a check
	}
	if f.at != "" {
		cp, err := gate.ParseCheckpoint(f.at)
		if err != nil {
			return exit.Usagef("--at: %w%s", err, source.Nearest(f.at, scenario.CheckpointNames()))
		}
		f.change.At = cp
	}
	var err error
	if f.choices, err = compose.ParseChoices(products.Registry(), f.broker); err != nil {
		return exit.With(exit.Usage, err)
	}
	return nil
}

// begin claims the reports of a command that runs labs, and resolves its flags.
func (a *app) begin(f *runFlags) error {
	a.Judges = true
	if err := a.Claim(f.reports); err != nil {
		return err
	}
	return f.resolve()
}

func (a *app) run(ctx context.Context, globs []string, f runFlags) error {
	if err := a.begin(&f); err != nil {
		return err
	}
	jobs, err := a.jobs(globs, f)
	if err != nil {
		return err
	}
	if f.change.Hold != "" && len(jobs) > 1 {
		return exit.Usagef("--hold requires a single run, but %d are selected", len(jobs))
	}
	if err := f.checkAddresses(jobs); err != nil {
		return err
	}
	jobs = report.Take(&f.shard, jobs, func(j job) string { return j.lab.ID })
	announce := func(j job, started int) {
		if len(jobs) > 1 {
			a.Say("[%d/%d] %s #%d", started, len(jobs), j.lab.ID, j.round)
		}
		if j.round == 1 {
			a.Note("%s uses %s", j.lab.ID, j.lab.Files())
		}
	}
	results, err := a.runAll(ctx, jobs, f, announce, func(r *result) { a.print(r, len(jobs), f) })
	if err != nil {
		return err
	}
	a.Mention(f.reports.EachPage(func(format console.Format, file string) error { return a.writeLabs(entriesOf(results), format, file) }))
	return a.conclude(results, f)
}

// checkAddresses refuses the URL of a broker that no job uses. MQLAB_BROKER may list such brokers.
func (f *runFlags) checkAddresses(jobs []job) error {
	var used []string
	for _, j := range jobs {
		used = append(used, j.lab.Product)
	}
	if name := compose.Unused(f.choices, used); name != "" && len(f.broker) > 0 {
		return exit.Usagef("--broker: the address is for %s, but no %s lab is selected", name, name)
	}
	return nil
}
