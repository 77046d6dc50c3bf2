package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"runtime/debug"
	"strings"
	"sync"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/compose/native"
)

// version is mqlab's version. The linker may override the value.
var version = "0.1.0"

// app holds the state shared by all commands. Reports and requested data go to standard
// output. Progress, notes and errors go to standard error. Errors have the form `mqlab:
// operation: cause`.
type app struct {
	out     *output
	err     io.Writer
	mu      sync.Mutex // guards out and err, because labs can run in parallel
	labsDir string
	judges  bool // the command prints a verdict, so a broken pipe is an error
}

func newApp(out, err io.Writer) *app { return &app{out: &output{w: out}, err: err} }

// output wraps standard output and records the first write error, so that commands need not
// check every write.
type output struct {
	w   io.Writer
	err error
}

func (o *output) Write(b []byte) (int, error) {
	n, err := o.w.Write(b)
	if err != nil && o.err == nil {
		o.err = fmt.Errorf("write to standard output: %w", err)
	}
	return n, err
}

func (a *app) root() *cobra.Command {
	c := &cobra.Command{
		Use:           "mqlab",
		Short:         "crash message consumers at an exact point and check the result",
		Long:          "mqlab crashes message consumers at an exact point, on real brokers, and checks for lost and\nduplicated messages.\n\n" + exitHelp(),
		Example:       "  mqlab list\n  mqlab run rabbitmq/consumer-crash\n  mqlab help scenario",
		SilenceErrors: true, SilenceUsage: true, Version: version,
	}
	c.SetOut(a.out)
	c.SetErr(a.err)
	c.SetUsageTemplate(strings.ReplaceAll(c.UsageTemplate(), ".FlagUsages ", ".FlagUsagesWrapped 100 "))
	c.SetFlagErrorFunc(wrongFlag)
	c.PersistentFlags().StringVar(&a.labsDir, "labs", "", "read labs from `DIR`/labs and DIR/expected, and extra fixtures from DIR/messages")
	c.AddCommand(a.testCommand(), a.initCommand(), a.mergeCommand(), insideCommand(), a.runCommand(), a.listCommand(), a.showCommand(), a.newCommand(), a.checkCommand(), a.assertCommand(), a.brokerCommand(),
		a.doctorCommand(), a.schemaCommand(), a.versionCommand(), a.roleCommand(), a.embeddedCommand(), a.guardCommand())
	c.AddCommand(a.topics()...)
	wrongArgs(c)
	return c
}

func exitHelp() string {
	var b strings.Builder
	b.WriteString("Exit codes:\n")
	for _, e := range exitMeaning() {
		fmt.Fprintf(&b, "  %3d  %s\n", e.Code, e.Text)
	}
	return b.String()
}

// exitCode prints an error and returns its code.
func (a *app) exitCode(err error) int {
	if errors.Is(a.out.err, syscall.EPIPE) && !a.judges {
		return exitHeld // the reader closed the pipe on purpose, as in `mqlab list | head -1`
	}
	if a.out.err != nil {
		// A lost report is a failure. Only an interruption or a violation takes precedence.
		a.say("mqlab: %v", a.out.err)
		if c := code(err); c == exitInterrupted || c == exitViolated {
			return c
		}
		return exitEnvironment
	}
	if err == nil {
		return exitHeld
	}
	if text := err.Error(); text != "" {
		a.say("mqlab: %s", text)
	}
	return code(err)
}

// say writes a line to standard error.
func (a *app) say(format string, args ...any) {
	a.mu.Lock()
	defer a.mu.Unlock()
	fmt.Fprintf(a.err, format+"\n", args...) //nolint:errcheck // standard error is the last resort
}

// mention prints an error that does not affect the result. A nil error is ignored.
func (a *app) mention(err error) {
	if err != nil {
		a.say("mqlab: %v", err)
	}
}

// interruptible wraps a long-running command. The first Ctrl-C cancels the command's context
// for a clean shutdown, and the second kills mqlab. Other commands exit on the first Ctrl-C.
func interruptible(run func(ctx context.Context, args []string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		ctx, stop := signal.NotifyContext(cmd.Context(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
		defer stop()
		context.AfterFunc(ctx, stop)
		err := run(ctx, args)
		if err != nil && ctx.Err() != nil {
			return codeError{exitInterrupted, err}
		}
		return err
	}
}

func (a *app) opener() (*compose.Opener, error) {
	state, err := stateDir()
	if err != nil {
		return nil, environment(err)
	}
	self, err := program()
	if err != nil {
		return nil, environment(err)
	}
	o := &compose.Opener{Registry: registry(), Program: self, State: state, Version: version, Providers: providers(), Product: brought, Note: func(s string) { a.say("%s", s) }}
	a.mention(native.Sweep(state))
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
