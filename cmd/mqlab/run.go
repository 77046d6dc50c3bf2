package main

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/cmd/mqlab/interactive"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/source"
)

// runFlags are the flags of `mqlab run`.
type runFlags struct {
	broker   []string
	runs     string
	repeat   int
	parallel int
	timeout  time.Duration
	reports  reports
	keep     bool
	change   labs.Change
	at       string
}

func (a *app) runCommand() *cobra.Command {
	var f runFlags
	c := &cobra.Command{
		Use:   "run LAB...",
		Short: "run labs and judge what they leave behind",
		Long: "run runs labs, named as BROKER/NAME or by globs such as 'rabbitmq/*', and judges each against its expected file.\n" +
			"The report goes to standard output, progress to standard error; each run leaves a folder that can be judged again.\n\n" + exitHelp(),
		Example: "  mqlab run rabbitmq/consumer-crash\n  mqlab run 'rabbitmq/*' --broker native --repeat 5\n  mqlab run 'kafka/*' --broker real --junit junit.xml",
		Args:    cobra.MinimumNArgs(1), ValidArgsFunction: a.labNames,
		RunE: waiting(func(ctx context.Context, args []string) error { return a.run(ctx, args, f) }),
	}
	c.Flags().StringArrayVar(&f.broker, "broker", nil, "auto, real (no stand-in), container, native, embedded or a `URL`; for one product: rabbitmq=native (default auto; environment MQLAB_BROKER)")
	completeProviders(c)
	c.Flags().StringVar(&f.runs, "runs", "runs", "the `DIR` of the run folders")
	c.Flags().BoolVar(&f.keep, "keep", false, "let a broker that was started go on (mqlab broker down ends it)")
	c.Flags().IntVar(&f.repeat, "repeat", 1, "run each lab so many times")
	c.Flags().IntVar(&f.parallel, "parallel", 1, "run so many labs at once")
	c.Flags().DurationVar(&f.timeout, "timeout", 0, "bound each run; default: what the lab says, else 60s")
	f.reports.flags(c)
	c.Flags().StringVar(&f.change.Design, "design", "", "let the consumers follow another `DESIGN`")
	c.Flags().StringVar(&f.at, "at", "", "let them die, or whatever the lab does to them, at another `CHECKPOINT`")
	c.Flags().StringVar(&f.change.Hold, "hold", "", "stop the consumers at `CHECKPOINT[:MESSAGE]`, or at any, and ask what is to happen to them")
	c.RegisterFlagCompletionFunc("design", cobra.FixedCompletions(labs.DesignNames(), cobra.ShellCompDirectiveNoFileComp)) //nolint:errcheck // the flag is there
	checkpoints := []string{labs.HoldAny}
	for _, cp := range gate.Checkpoints() {
		checkpoints = append(checkpoints, string(cp))
	}
	c.RegisterFlagCompletionFunc("at", cobra.FixedCompletions(checkpoints[1:], cobra.ShellCompDirectiveNoFileComp)) //nolint:errcheck // as above
	c.RegisterFlagCompletionFunc("hold", cobra.FixedCompletions(checkpoints, cobra.ShellCompDirectiveNoFileComp))   //nolint:errcheck // as above
	return c
}

func completeProviders(c *cobra.Command) {
	words := []string{compose.Auto, compose.Real, compose.Container, compose.Native, compose.Embedded}
	c.RegisterFlagCompletionFunc("broker", cobra.FixedCompletions(words, cobra.ShellCompDirectiveNoFileComp)) //nolint:errcheck // the flag is there
}

func (a *app) run(ctx context.Context, globs []string, f runFlags) error {
	a.judges = true
	switch {
	case f.repeat < 1 || f.parallel < 1:
		return usage("--repeat and --parallel are at least 1")
	case f.timeout < 0:
		return usage("--timeout is not negative")
	}
	if err := f.reports.check(); err != nil {
		return err
	}
	if f.change.Hold != "" {
		tty, err := interactive.Terminal()
		if err != nil {
			return usage("--hold asks whoever sits at a terminal, and there is none: %w", err)
		}
		defer tty.Close() //nolint:errcheck // it was only looked for
	}
	if f.at != "" {
		cp, err := gate.ParseCheckpoint(f.at)
		if err != nil {
			return usage("--at: %w%s", err, source.Nearest(f.at, labs.CheckpointNames()))
		}
		f.change.At = cp
	}
	choices, err := compose.ParseChoices(registry(), f.broker)
	if err != nil {
		return usage("--broker: %w", err)
	}
	jobs, err := a.jobs(globs, f)
	if err != nil {
		return err
	}
	if f.change.Hold != "" && len(jobs) > 1 {
		return usage("--hold is for one run at a time, these are %d", len(jobs))
	}
	var used []string
	for _, j := range jobs {
		used = append(used, j.lab.Product)
	}
	if name := compose.Unused(choices, used); name != "" && len(f.broker) > 0 { // the environment may name brokers for every day
		return usage("--broker: it is the address of a %s, and no lab of %s was named", name, name)
	}
	opener, err := a.opener()
	if err != nil {
		return err
	}
	defer a.close(opener)
	p := &pool{app: a, opener: opener, choices: choices, flags: f, several: len(jobs) > 1, shared: map[string]*shared{}}
	results := a.runAll(ctx, jobs, f, p)
	p.close(ctx)
	return a.conclude(results, f)
}
