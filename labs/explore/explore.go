// Package explore is the engine of `mqlab test`. It injects faults into an unmodified program
// and records a history, from which a judge can tell whether every message was handled once.
//
// Deliveries, lasting changes, publishes and acks form one ordered line of moments, and a
// fault strikes before a moment of that line. The instance that recovers from a fault gets
// the next fault. All messages are judged together, after a last look.
//
// This package only connects the parts in its internal folder, which docs/architecture.md lists. The engine prints
// nothing and writes no report.
package explore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/caller"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/inplace/state"
	"github.com/mqlab/mqlab/labs/internal/protect/older"
	"github.com/mqlab/mqlab/labs/internal/run/baseline"
	"github.com/mqlab/mqlab/labs/internal/run/clock"
	"github.com/mqlab/mqlab/labs/internal/run/instance"
	"github.com/mqlab/mqlab/labs/internal/run/progress"
	"github.com/mqlab/mqlab/labs/internal/run/read"
	"github.com/mqlab/mqlab/labs/internal/run/wait"
	"github.com/mqlab/mqlab/labs/internal/sandbox"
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

	began   time.Time        // before the servers and their set-up; older files are the user's
	state   string           // the state folder; empty in a container
	older   *older.Catalog   // the copied texts, if an earlier run in the sandbox has read them
	sandbox *sandbox.Sandbox // may be nil

	probed *state.ProbedFiles // nil unless several runs share it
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

// Run does the baseline run. Then it injects the faults that suit the program, or with
// Setup.Replay the faults of the scenario. If ctx ends, Run returns both an error and the result so far.
func (e *Engine) Run(ctx context.Context) (*Result, error) {
	p, err := e.assemble()
	if err != nil {
		return nil, err
	}
	limited, release := p.scheduler.Budget.Limit(ctx)
	defer release()
	h, err := p.scheduler.Run(limited)
	finished := cmp.Or(err, limited.Err()) == nil
	o, blocked := errors.AsType[history.Obstacle](err)
	switch interrupted := limited.Err() != nil; {
	case interrupted && p.course.Stage == history.Complete: // only the repetition is missing
		h.Reproduction = nil
	case interrupted:
		p.course.Interrupted, p.course.OverBudget = true, ctx.Err() == nil
		h = p.recorder.History()
	case blocked:
		p.course.Obstacle = o.Error()
		h = p.recorder.History()
	case err != nil:
		p.close(limited)
		return nil, err
	}
	result := &Result{History: h, Clues: p.clues(h)}
	if baseline.WantsLines(h, e.Judge(h)) {
		if finished {
			h.Sites, h.NoLines = p.lines.Find(limited, h.Profile.One)
		} else if limited.Err() != nil && ctx.Err() == nil {
			h.NoLines = baseline.OutOfBudget
		}
	}
	h.Course.Copies = p.close(limited)
	h.Waits = wait.Explain(p.loop.Waits(), p.profile)
	result.Output = p.recorder.Finish(h, e.Clock.Now())
	p.ledger.With(func(r *ledger.Records) {
		result.evidence = propose.Evidence{Leads: r.Leads, Numbers: read.Numbers(r.Trials[0].Messages)}
	})
	return result, interruption(ctx, h)
}

func (p *parts) clues(h *history.History) Clues {
	c := p.supervisor.Clues(&h.Course)
	if rows := p.prober.ForeignRows(); rows != nil {
		c.Rows, c.Row = len(rows), rows[0]
	}
	return c
}

// close ends the program and all connections, and returns the copies of the older files that it has rewritten.
func (p *parts) close(ctx context.Context) (copies map[string]string) {
	p.client.Close()
	p.supervisor.Close(ctx)
	p.stores.Close()
	return p.guard.Copies()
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
