// Package explore is the engine of `mqlab test`. It injects faults into an unmodified program
// and records a history, from which a judge can tell whether every message was handled once.
//
// Deliveries, lasting changes, publishes and acks form one ordered line of moments, and a
// fault strikes before a moment of that line. The instance that recovers from a fault gets
// the next fault. All messages are judged together, after a last look.
//
// Each part of the engine uses only the parts before it: supervisor, auditor, prober, books, client, skipper,
// waiter, injector, profiler, surveyor, explorer, locator. The engine prints nothing and writes no report.
package explore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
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
	"github.com/mqlab/mqlab/labs/internal/older"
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

	began time.Time // before the servers and their set-up; older files are the user's
	state string    // the state folder; empty in a container
}

// Judge returns a finding for each trial of a history, and may add further findings.
type Judge func(*history.History) []evidence.Finding

// Launcher starts the instances of the program behind a proxy; see launch.Launcher.
type Launcher interface {
	ledger.Proxy
	sources.Proxy
	Accepted() int
	Start(ctx context.Context, o launch.Options) (launch.Process, error)
	Tracing() error
	Port() int
	Learned() int
	Guess() bool
	Distrusted() bool
	Denied() []uint16
	Foreign() []uint16
	Sought() int
	Unmocked() error
	Forsake() int
	Flush()
	Close()
}

// Fence keeps the program away from the user's servers; see launch.Fence.
type Fence interface {
	Serves(server string) bool
	Sealed() bool
	Refused() []string
}

// Phase is an activity of the engine.
type Phase string

// The phases of a test.
const (
	AwaitingTurn  Phase = "turn"  // another test uses the source
	AwaitingGroup Phase = "group" // other consumers are in the group
	Baseline      Phase = "baseline"
	UsersQueue    Phase = "users-queue" // the jobs come from a server that mqlab has not started
	Injecting     Phase = "fault"
	Injected      Phase = "finding" // a fault is over, and its finding is provisional
	LastLook      Phase = "last-look"
	Sweeping      Phase = "sweeping" // a background worker may take up unfinished work
	Waiting       Phase = "waiting"  // a wait is long, and Progress.Name completes "waiting for"
	Repeating     Phase = "repeating"
	Locating      Phase = "lines"   // an extra run finds the source lines
	Warning       Phase = "warning" // Progress.Name is a sentence for the user
)

// Progress tells the user of the engine how far a test has come.
type Progress struct {
	Phase   Phase
	Name    string        // of the fault, or of the awaited source
	Number  int           // of the fault, from 1
	Planned int           // the number of faults, as far as it is known
	Left    time.Duration // an estimate; 0 if there is none
	Finding evidence.Finding
	// Trial and Output are the evidence of the finding so far.
	Trial  *history.Trial
	Output map[string]*launch.Tail
}

// Result is a finished test. A result names no file, so it can travel from a container to the host.
type Result struct {
	History *history.History
	Output  []map[string]*launch.Tail // of each trial, by step
	Clues   Clues
	// Proposals is the result of a baseline run with Setup.Scout.
	Proposals []propose.Proposal
	evidence  propose.Evidence
}

// Clues help the user with a failed set-up. They may show the user's data, so no history has them.
type Clues struct {
	LastWords string   // of the latest instance, before mqlab has stopped it
	Errors    []string // the first and the last line of the program that report an error
	Exits     int      // how often the program has ended by itself
	Exit      string   // the latest such end
	Sought    int      // the usual port of another product that the program has tried to reach
	Unmocked  string   // why the program cannot use a mock
	Denied    []uint16 // the ports of another broker that the program has tried
	// Rows counts the rows of a probe that shows no message of the test, and Row is the first.
	Rows int
	Row  string

	foreign []uint16 // Course.Foreign, as of the verdict
}

// shared is the state that all parts of the engine use. Only the driving goroutine changes the profile.
type shared struct {
	clock    timing.Clock
	ledger   *ledger.Ledger
	source   sources.Source
	mode     mode
	profile  *history.Profile
	course   *history.Course
	progress func(Progress)
	older    *older.Catalog
	warnings chan string // see warnLater
}

func (s *shared) since(t time.Time) time.Duration { return timing.Since(s.clock, t) }

// warnLater leaves a warning for the driving goroutine, which alone may report progress.
func (s *shared) warnLater(sentence string) {
	select {
	case s.warnings <- sentence:
	default: // the user has enough to read
	}
}

func (s *shared) reportWarnings() {
	for len(s.warnings) > 0 {
		s.progress(Progress{Phase: Warning, Name: <-s.warnings})
	}
}

// hide replaces the secrets and the texts of older rows in something that the program has printed.
func (s *shared) hide(text string) string { return s.older.Hide(s.ledger.Hide(text)) }

// hideValue hides a value from a store. Only the name of its column may show that it is a secret.
func (s *shared) hideValue(column, value string) string {
	if !older.IsText(value) {
		return value
	}
	named := column + "=" + value
	if hidden := s.ledger.Hide(named); hidden != named {
		return strings.TrimPrefix(hidden, column+"=")
	}
	return s.older.HideValue(value)
}

func obstacle(format string, args ...any) error {
	return history.Obstacle{Err: fmt.Errorf(format, args...)}
}

// Run does the baseline run. Then it injects the faults that suit the program, or with
// Setup.Replay the faults of the scenario. If ctx ends, Run returns both an error and the result so far.
func (e *Engine) Run(ctx context.Context) (*Result, error) {
	x, err := e.assemble()
	if err != nil {
		return nil, err
	}
	x.failed, x.budget = e.Failed, newBudget(e.Clock, e.Setup.Choice.Budget, e.Elapsed)
	limited, release := x.budget.limit(ctx)
	defer release()
	h, err := x.run(limited)
	o, blocked := errors.AsType[history.Obstacle](err)
	interrupted := limited.Err() != nil
	switch {
	case interrupted && x.course.Stage == history.Complete: // only the repetition is missing
		h.Reproduction = nil
	case interrupted:
		x.course.Interrupted, x.course.OverBudget = true, ctx.Err() == nil
		h = x.injector.recorder.history()
	case blocked:
		x.course.Obstacle = o.Error()
		h = x.injector.recorder.history()
	}
	clues := x.injector.recorder.clues()
	if err == nil && !interrupted && x.budget.allows(0) && wantsLines(h, e.Judge(h)) {
		h.Sites = (&locator{injector: x.injector}).locate(limited, h.Profile.One)
	}
	x.injector.waiter.client.close()
	x.supervisor.close(limited)
	x.surveyor.auditor.reader.stores.Close()
	copies := x.supervisor.safeguard.guard.Copies()
	if err != nil && !blocked && !interrupted {
		return nil, err
	}
	h.Course.Copies = copies
	return x.injector.recorder.result(h, clues), interruption(ctx, h)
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
