// Package explore is the engine of `mqlab test`. It injects faults into an unmodified program
// and records a history, from which a judge can tell whether every message was handled once.
//
// Deliveries, lasting changes, publishes and acks form one ordered line of moments, and a fault strikes before a moment
// of that line. In the sandbox, each fault is an experiment in a world of its own, and is compared with a run without it.
// In place, the instance that recovers from a fault gets the next one, and all messages are judged after a last look.
//
// This package only connects the parts in labs/internal, which docs/architecture.md lists. The engine prints
// nothing and writes no report.
package explore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/mqlab/mqlab/labs/internal/agenda"
	"github.com/mqlab/mqlab/labs/internal/inplace"
	"github.com/mqlab/mqlab/labs/internal/protect/harm"
	"github.com/mqlab/mqlab/labs/internal/run"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/caller"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/run/clock"
	"github.com/mqlab/mqlab/labs/internal/run/instance"
	"github.com/mqlab/mqlab/labs/internal/run/progress"
	"github.com/mqlab/mqlab/labs/propose"
)

// Engine holds everything through which a test reaches the world.
type Engine struct {
	Scenario *labs.Scenario // has a test
	Setup    history.Setup  // without Probes and ByCommand, which the scenario has
	Source   sources.Source
	SentWord history.Word // logs a sent message
	// Open opens the proxy, whose connections report to a watcher.
	Open    func(context.Context, wire.Watcher) (Launcher, error)
	Command []string
	Clock   timing.Clock
	// Time is the clock of the program. It is nil for real time.
	Time Time
	// Fence knows the servers that mqlab runs. Only a source with the trait Jobs needs Fence.
	Fence Fence
	// Read returns the rows of a probe.
	Read func(context.Context, labs.Probe) ([]string, error)
	// Check returns the error of a probe that can never work; see probe.Check. Check may be nil.
	Check func(context.Context, labs.Probe) error
	// Call makes a request of the scenario. Only a scenario with a request needs Call.
	Call func(context.Context, labs.Fixture, caller.Guide) error
	// Reserve returns the first of some unused message numbers.
	Reserve func(count int64) (int64, error)
	// Earlier lists the numbers that earlier tests have sent.
	Earlier []string
	// Failed names the faults that have failed in the last test. They run first, if they still suit the program.
	Failed []string
	// Elapsed is the part of the budget that was spent before Run.
	Elapsed  time.Duration
	Judge    Judge
	Progress func(Progress)
	// Hide replaces the secrets in a text before the text is cut or becomes a name. Hide may be nil.
	Hide func(string) string

	began     time.Time    // before the servers and their set-up; older files are the user's
	state     string       // the state folder; empty in a container
	sandbox   harm.Sandbox // may be nil
	hasStores bool         // mqlab provides the files and the databases
}

// Judge returns a finding for each trial of a history, and may add further findings.
type Judge func(*history.History) []evidence.Finding

type (
	// Launcher starts the instances of the program behind a proxy; see launch.Launcher.
	Launcher = instance.Launcher
	// Time is the clock of the program and of mqlab's servers; see tracer.Clock.
	Time = clock.Time
	// Fence keeps the program away from the user's servers; see launch.Fence.
	Fence = clock.Fence
	// Progress says how far a test has come.
	Progress = progress.Progress
	// Phase is an activity of the engine.
	Phase = progress.Phase
	// Clues help the user with a failed set-up.
	Clues = instance.Clues
)

// The phases of a test.
const (
	AwaitingTurn  = progress.AwaitingTurn
	AwaitingGroup = progress.AwaitingGroup
	Baseline      = progress.Baseline
	UsersQueue    = progress.UsersQueue
	Injecting     = progress.Injecting
	Injected      = progress.Injected
	Suspected     = progress.Suspected
	LastLook      = progress.LastLook
	Sweeping      = progress.Sweeping
	Waiting       = progress.Waiting
	Repeating     = progress.Repeating
	Locating      = progress.Locating
	Warning       = progress.Warning
)

// Result is a finished test. A result names no file, so it can travel from a container to the host.
type Result struct {
	History *history.History
	Output  []map[string]*launch.Tail // of each trial, by step
	Clues   Clues
	// Proposals is the result of a baseline run with Setup.Scout.
	Proposals []propose.Proposal
	evidence  propose.Evidence
}

// Run performs a test in place. It does the baseline run, and then injects the faults that suit the program, or with
// Setup.Replay the faults of the scenario. If ctx ends, Run returns both an error and the result so far.
func (e *Engine) Run(ctx context.Context) (*Result, error) {
	budget := agenda.NewBudget(e.Clock, e.Setup.Choice.Budget, e.Elapsed)
	r, err := inplace.Run(ctx, e.environment(), inplace.Config{Failed: e.Failed, Budget: budget, Judge: e.Judge})
	if err != nil {
		return nil, err
	}
	return &Result{History: r.History, Output: r.Output, Clues: r.Clues, evidence: r.Evidence}, interruption(ctx, r.History)
}

func (e *Engine) environment() run.Environment {
	test := e.Scenario.Test
	return run.Environment{
		Scenario: e.Scenario, Setup: e.Setup, Source: e.Source, SentWord: e.SentWord, Open: e.Open, Command: e.Command,
		Clock: e.Clock, Time: e.Time, Fence: e.Fence, Read: e.Read, Check: e.Check, Call: e.Call, Reserve: e.Reserve,
		Earlier: e.Earlier, Progress: e.Progress, Hide: e.Hide, Began: e.began, State: e.state, Sandbox: e.sandbox,
		HasServers: len(test.Servers) > 0 || e.hasStores,
	}
}

// interruption returns the error of a test whose context has ended, or nil.
func interruption(ctx context.Context, h *history.History) error {
	switch {
	case ctx.Err() == nil:
		return nil
	case len(h.Messages) == 0:
		return errors.New("interrupted")
	}
	last := slices.MaxFunc(h.Messages, func(a, b history.Message) int { return cmp.Compare(a.Number, b.Number) })
	return fmt.Errorf("interrupted; the program's data stays, for messages with numbers up to %s", last.Number)
}
