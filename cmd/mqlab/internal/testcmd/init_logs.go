package testcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/pflag"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
)

// ignoreLogs adds the log files of a program to --ignore. mqlab cannot tell a log from a file of records, so the user gets
// to see each name in the file. tests has one for each kind of message.
func (a *Tester) ignoreLogs(ctx context.Context, tests []*testFlags, flags *pflag.FlagSet) error {
	if len(tests[0].reach) > 0 { // init must send nothing to a real server
		return nil
	}
	logs, err := a.findLogs(ctx, tests)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if err != nil {
		a.Say("a dry run has not worked, so init has not looked for log files: %v", err)
	}
	for _, log := range logs {
		a.Say("ignoring %s, which is named like a log; remove it from ignore if it holds work, such as records for billing", log)
		if err := flags.Set("ignore", log); err != nil {
			return err
		}
	}
	return nil
}

// findLogs returns the files that are named like logs, and that get lines for the messages of a dry run.
func (a *Tester) findLogs(ctx context.Context, tests []*testFlags) ([]string, error) {
	runs, err := os.MkdirTemp("", "mqlab-init-")
	if err != nil {
		return nil, fmt.Errorf("create a folder for the dry run: %w", err)
	}
	defer os.RemoveAll(runs) //nolint:errcheck // it is a temporary folder
	a.forInit = true
	for _, f := range tests {
		f.runs, f.Dry, f.noLines, f.report = runs, true, true, ""
	}
	d, err := a.runWhole(ctx, tests, io.Discard)
	if err != nil {
		return nil, err
	}
	if d.Exit != exit.Held {
		return nil, errors.New(d.Verdict())
	}
	return d.Logs(), nil
}
