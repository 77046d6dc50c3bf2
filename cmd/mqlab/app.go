package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/console"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/testcmd"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/compose/native"
	"github.com/mqlab/mqlab/labs/scheduler"
	"github.com/mqlab/mqlab/report/testreport"
)

// version is mqlab's version. The linker may override the value.
var version = "0.1.0"

// app holds the state shared by all commands.
type app struct {
	*console.Console
	labsDir     string
	hideOutcome bool
}

func newApp(out, err io.Writer) *app { return &app{Console: console.New(out, err)} }

// tester returns the part of mqlab that tests foreign programs.
func (a *app) tester() *testcmd.Tester {
	return &testcmd.Tester{
		Console: a.Console, Version: version, Build: buildID(), Opener: a.opener,
		Pool: func(o *compose.Opener, choices []compose.Choice, runs string, timeout time.Duration) *scheduler.Pool {
			return a.newPool(o, choices, runFlags{runs: runs, timeout: timeout}, false)
		},
		WritePage: func(t *testreport.Test, file string) error {
			return a.writeHistory(t, file, console.PageFormat(file) == console.HTML)
		},
	}
}

func (a *app) root() *cobra.Command {
	c := &cobra.Command{
		Use:           "mqlab",
		Short:         "crash message consumers at an exact point and check the result",
		Long:          "mqlab crashes message consumers at an exact point, on real brokers, and checks for lost and\nduplicated messages.\n\n" + exit.Help(nil),
		Example:       "  mqlab list\n  mqlab run rabbitmq/consumer-crash\n  mqlab help scenario",
		SilenceErrors: true, SilenceUsage: true, Version: version,
	}
	c.SetOut(a.Out)
	c.SetErr(a.Err)
	c.SetUsageTemplate(strings.ReplaceAll(c.UsageTemplate(), ".FlagUsages ", ".FlagUsagesWrapped 100 "))
	c.SetFlagErrorFunc(func(c *cobra.Command, err error) error {
		a.ClaimFlags(c)
		return wrongFlag(c, err)
	})
	c.PersistentFlags().StringVar(&a.labsDir, "labs", "", "read labs from `DIR`/labs and DIR/expected, and extra fixtures from DIR/messages")
	c.AddCommand(a.tester().Commands()...)
	c.AddCommand(a.mergeCommand(), a.runCommand(), a.tableCommand(), a.listCommand(), a.showCommand(), a.newCommand(), a.checkCommand(), a.assertCommand(), a.brokerCommand(),
		a.doctorCommand(), a.schemaCommand(), a.versionCommand(), a.roleCommand(), a.embeddedCommand(), a.guardCommand())
	c.AddCommand(a.topics()...)
	wrongArgs(c)
	return c
}

func (a *app) opener() (*compose.Opener, error) {
	state, err := stateDir()
	if err != nil {
		return nil, exit.EnvironmentError(err)
	}
	self, err := program()
	if err != nil {
		return nil, exit.EnvironmentError(err)
	}
	o := &compose.Opener{Registry: products.Registry(), Program: self, State: state, Version: version, Providers: providers(), Product: brought, Note: func(s string) { a.Say("%s", s) }}
	a.Mention(native.Sweep(state))
	return o, nil
}

// stateDir returns the folder where mqlab records brokers and runs across invocations.
func stateDir() (string, error) {
	if dir := os.Getenv("MQLAB_STATE"); dir != "" {
		return filepath.Abs(dir)
	}
	if dir := os.Getenv("XDG_STATE_HOME"); filepath.IsAbs(dir) {
		return filepath.Join(dir, "mqlab"), nil
	}
	home, err := os.UserHomeDir()
	if err != nil {
		return "", fmt.Errorf("find a folder for mqlab's state: %w (set MQLAB_STATE)", err)
	}
	return filepath.Join(home, ".local", "state", "mqlab"), nil
}

// program returns the command line that starts another mqlab process.
func program() ([]string, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("find mqlab's own executable: %w", err)
	}
	return []string{self}, nil
}

// clientVersion returns the path and version of a linked module.
func clientVersion(module string) string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return module
	}
	for _, m := range info.Deps {
		if m.Path == module {
			return module + " " + m.Version
		}
	}
	return module
}
