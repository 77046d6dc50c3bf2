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
// to see each name in the file. checked is the completed test.
func (a *Tester) ignoreLogs(ctx context.Context, checked testFlags, flags *pflag.FlagSet) error {
	if len(checked.reach) > 0 { // init must send nothing to a real server
		return nil
	}
	logs, err := a.findLogs(ctx, checked)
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
func (a *Tester) findLogs(ctx context.Context, f testFlags) (logs []string, err error) {
	if f.runs, err = os.MkdirTemp("", "mqlab-init-"); err != nil {
		return nil, fmt.Errorf("create a folder for the dry run: %w", err)
	}
	defer os.RemoveAll(f.runs) //nolint:errcheck // it is a temporary folder
	a.forInit, f.Dry, f.noLines, f.report = true, true, true, ""
	d, err := a.runTest(ctx, &f, io.Discard)
	if err != nil {
		return nil, err
	}
	if d.Exit != exit.Held {
		return nil, errors.New(d.Test.Verdict())
	}
	return d.Test.Logs, nil
}
