package testcmd

import (
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/console"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

const configHead = "# mqlab test runs every test in this file. The keys are the flags of mqlab test --help-all.\ntests:\n"

const exampleTest = `  payments:
    # The queue that the program reads. For Kafka, write topic and group instead.
    queue: payments
    # {n} becomes a unique number.
    message: '{"order_id": "order-{n}", "amount": 100}'
    # For a service in a compose file, write compose: SERVICE instead.
    command: [python3, consumer.py]
`

func (a *Tester) initCommand() *cobra.Command {
	var f testFlags
	flags := f.flags()
	c := &cobra.Command{Use: "init [FLAGS OF A TEST] [-- COMMAND...]", DisableFlagsInUseLine: true, Short: "write a first " + ConfigFile,
		Long:    "init saves the flags and the command of a `mqlab test` in " + ConfigFile + ". Without arguments, init writes\nan example to edit. init learns missing flags as test does, and finds the log files in a dry run.\nAn existing file is never changed. `mqlab test --help-all` lists the flags.",
		Example: "  mqlab init\n  mqlab init --message 'task-{n}' -- python3 consumer.py",
	}
	c.RunE = exit.Interruptible(func(ctx context.Context, command []string) error {
		text := exampleTest
		f.command = command
		if err := f.misplacedHazard(); err != nil {
			return err
		}
		if _, err := os.Stat(ConfigFile); err == nil { // before the program is started in vain
			return fmt.Errorf("write %s: the file exists; edit it, or delete it and run init again", ConfigFile)
		}
		if c.Flags().NFlag()+len(command) > 0 {
			defer a.stopSearched()
			if err := a.learn(ctx, &f, flags); err != nil {
				return err
			}
			if len(f.probes) == 0 && f.defaultProbe() == scenario.ProbeMock { // a mock alone would make it the only probe
				f.probes, flags.Lookup("probe").Changed = []string{string(scenario.ProbeMock), string(scenario.ProbeState)}, true
			}
			tests, err := f.tests()
			if err != nil {
				return err
			}
			tests = slices.DeleteFunc(tests, func(t *testFlags) bool { return t.Meeting })
			f.driver, f.probes, f.name = tests[0].driver, tests[0].probes, tests[0].name
			if len(tests) > 1 {
				f.name = "service"
			}
			if err := a.ignoreLogs(ctx, tests, flags); err != nil {
				return err
			}
			if err := f.referToSecrets(); err != nil {
				a.Say("%s holds no secrets; before you run the test, %v", ConfigFile, err)
			}
			f.broker = f.lastingBrokers()
			text = f.entry(flags)
		}
		err := console.CreatePrivate(ConfigFile, configHead+text)
		if err == nil {
			a.Say("wrote %s; check the file, then %s", ConfigFile, a.afterInit())
		}
		return err
	})
	flags.VisitAll(func(flag *pflag.Flag) { flag.Hidden = true }) // mqlab test --help-all describes the flags
	c.Flags().AddFlagSet(flags)
	c.Flags().SetInterspersed(false)
	return c
}

func (a *Tester) afterInit() string {
	if a.foreseen == 0 {
		return "try: mqlab test --dry"
	}
	return fmt.Sprintf("run mqlab test, which takes about %s", roundForecast(a.foreseen))
}

// entry returns a test as a part of the configuration file.
func (f *testFlags) entry(flags *pflag.FlagSet) string {
	text := fmt.Sprintf("  %s:\n", f.name)
	add := func(key string, value any) { text += fmt.Sprintf("    %s: %s\n", key, source.Flow(value)) }
	flags.VisitAll(func(flag *pflag.Flag) {
		switch list, repeats := flag.Value.(pflag.SliceValue); {
		case !flag.Changed, flag.Name == "dry": // a saved dry run would pass without any fault
		case flag.Name == "sandbox": // has no effect
		case flag.Name == "split": // a saved part would pass without the others
		case flag.Name == "broker" && len(f.broker) == 0:
		case flag.Name == "login":
			text += "    # Set " + products.EnvLogin + " to the program's USER:PASSWORD.\n"
		case flag.Name == "probe" && len(f.probes) == 1:
			add(flag.Name, f.probes[0])
		case repeats:
			add(flag.Name, list.GetSlice())
		case flag.Value.Type() == "bool":
			add(flag.Name, flag.Value.String() == "true")
		default:
			add(flag.Name, flag.Value.String())
		}
	})
	if len(f.command) > 0 {
		add("command", f.command)
	}
	return text
}
