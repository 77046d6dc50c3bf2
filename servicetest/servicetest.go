// Package servicetest is the engine of `mqlab test`. It injects faults into an unmodified program and records a history,
// from which package verdict tells whether every message was handled once.
//
// Deliveries, lasting changes, publishes and acks form one ordered line of moments, and a fault strikes before a moment
// of that line. Each fault is an experiment in a world of its own, and is compared with a run without it.
//
// This package only connects the parts below it, which docs/architecture.md lists. It prints nothing and writes no report.
package servicetest

import (
	"context"
	"errors"

	"github.com/mqlab/mqlab/servicetest/experiment"
	"github.com/mqlab/mqlab/servicetest/run/instance"
)

// Result is a finished test. It names no file, so it can travel from a container to the host.
type Result = experiment.Result

// Clues help the user with a failed set-up.
type Clues = instance.Clues

// interruption returns the error of a test whose context has ended, or nil.
func interruption(ctx context.Context) error {
	if ctx.Err() == nil {
		return nil
	}
	return errors.New("interrupted")
}
