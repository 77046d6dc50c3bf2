package run

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/internal/operation"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/caller"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/protect"
	"github.com/mqlab/mqlab/labs/internal/protect/harm"
	"github.com/mqlab/mqlab/labs/internal/protect/older"
	"github.com/mqlab/mqlab/labs/internal/run/baseline"
	"github.com/mqlab/mqlab/labs/internal/run/clock"
	"github.com/mqlab/mqlab/labs/internal/run/feed"
	"github.com/mqlab/mqlab/labs/internal/run/inject"
	"github.com/mqlab/mqlab/labs/internal/run/instance"
	"github.com/mqlab/mqlab/labs/internal/run/loop"
	"github.com/mqlab/mqlab/labs/internal/run/output"
	"github.com/mqlab/mqlab/labs/internal/run/probes"
	"github.com/mqlab/mqlab/labs/internal/run/progress"
	"github.com/mqlab/mqlab/labs/internal/run/record"
	"github.com/mqlab/mqlab/labs/internal/run/request"
	"github.com/mqlab/mqlab/labs/internal/run/wait"
	"github.com/mqlab/mqlab/labs/internal/store"
	"github.com/mqlab/mqlab/labs/probe"
)

// Environment is everything through which a run reaches the outside. For the fields without a comment, see explore.Engine.
type Environment struct {
	Scenario *labs.Scenario
	Setup    history.Setup
	Source   sources.Source
	SentWord history.Word
	Open     func(context.Context, wire.Watcher) (instance.Launcher, error)
	Command  []string
	Clock    timing.Clock
	Time     clock.Time
	Fence    clock.Fence
	Read     func(context.Context, labs.Probe) ([]string, error)
	Check    func(context.Context, labs.Probe) error
	Call     func(context.Context, labs.Fixture, caller.Guide) error
	Reserve  func(count int64) (int64, error)
	Earlier  []string
	Progress func(progress.Progress)
	Hide     func(string) string

	HasServers bool         // mqlab runs servers on the program's clock
	Began      time.Time    // before the servers and their set-up; older files are the user's
	State      string       // the state folder; empty in a container
	Sandbox    harm.Sandbox // may be nil
	Shared     *Shared      // nil unless the test has several runs
}

// Shared is what all runs of a test add to while they go on. Unlike Knowledge it is never saved, because it holds the
// user's data. It is safe for concurrent use.
type Shared struct {
	Probed probes.Files
	older  atomic.Pointer[older.Catalog]
}

// Filter hides secrets, and the copied texts that the runs have read.
func (s *Shared) Filter(secrets func(string) string) output.Filter {
	return output.Filter{Secrets: secrets, Older: s.older.Load()}
}

// Footprint learns which rows a message leaves, so that a wait can end when they are there.
type Footprint interface {
	probes.Footprint
	baseline.Footprint
	// Stores returns the stores that it reads, and Reading the time that this has taken.
	Stores() *store.Stores
	Reading() time.Duration
	// Note takes a change that the program is about to make.
	Note(ctx context.Context, m moment.Moment, data []byte, ops []operation.Operation, working bool)
	// Watch learns the footprint and the program's timers. StartAgain then replaces the instance, and Confirm takes a
	// message of any later one.
	Watch(context.Context) error
	StartAgain(context.Context) error
	Confirm(context.Context, *ledger.Message) (confirmed bool)
	// Save encodes what it has learned, which Load gives to the footprint of a later run.
	Save() ([]byte, error)
	Load([]byte) error
}

// Way is what differs between a test in place and an experiment.
type Way interface {
	inject.World
	// Inspect sees each change and each publish of the program first, on a goroutine of the tracer or the proxy.
	Inspect(context.Context, moment.Moment)
	// Complete adds the evidence that only this way has. It is called with the ledger's lock.
	Complete(*history.History, *ledger.Records)
}

// Parts holds the parts of a run, in an order in which each needs only those before it.
type Parts struct {
	Scenario *labs.Scenario
	Test     *labs.Test
	Probes   []labs.Probe
	Source   sources.Source
	Setup    *history.Setup
	Profile  *history.Profile
	Course   *history.Course
	Progress *progress.Reporter
	Ledger   *ledger.Ledger
	Earlier  protect.EarlierTests

	// These are set by Assemble.
	Hide       output.Filter
	Clock      *clock.Clock
	Loop       *loop.Loop
	Supervisor *instance.Supervisor
	Prober     *probes.Prober
	Invariants *probes.Invariants
	Recorder   *record.Recorder
	Waiter     *wait.Waiter
	Feeder     *feed.Feeder
	Injector   *inject.Injector
	Profiler   *baseline.Profiler
	Lines      *baseline.LineFinder

	env       Environment
	known     Knowledge
	footprint Footprint
	way       Way
	guard     *harm.Guard
	data      *protect.Data // nil if the guard has nothing to protect, and nothing to learn
	client    *request.Client
	upkeep    upkeep
	erased    []string // see Knowledge
}

// NewParts creates the records of a run, from which the caller can make its footprint and its way. Call Assemble next.
func NewParts(env Environment, k Knowledge) (*Parts, error) {
	sc := env.Scenario
	env.Shared = cmp.Or(env.Shared, new(Shared))
	if k.Surveyed() { // the survey has dealt with what earlier tests have left
		env.Earlier = nil
	}
	p := &Parts{
		Scenario: sc, Test: sc.Test, Source: env.Source, Setup: new(env.Setup), Progress: progress.NewReporter(env.Progress),
		Earlier: protect.NewEarlierTests(sc, env.Earlier), env: env, known: k,
	}
	for _, text := range sc.Test.Probes() {
		parsed, err := labs.ParseProbe(text)
		if err != nil {
			return nil, err
		}
		p.Probes = append(p.Probes, parsed)
	}
	signal, err := labs.ParseSignal(sc.Test.StopSignal)
	if err != nil {
		return nil, err
	}
	p.Setup.ByCommand = sc.Send != ""
	p.Profile = &history.Profile{Source: env.Source.Traits(), Settle: sc.Settle.Std(), Next: feed.Describe(sc)}
	p.Profile.Process.Signal = history.Word(labs.SignalName(signal))
	p.Profile.Process.Grace = cmp.Or(sc.Test.StopGrace.Std(), timing.Grace)
	p.Course = &history.Course{Stage: history.Baseline, Started: env.Clock.Now(), CommitWait: timing.FirstCommit(Patience(sc))}
	if k.Surveyed() {
		*p.Profile, p.Course.Stage = k.Profile, history.Faults
	}
	p.Ledger = ledger.New(ledger.Config{
		Clock: env.Clock, Source: p.Profile.Source, Inputs: sc.Inputs(), Fixed: sc.Supply() > 0, Ready: env.Source.Ready,
		Ignores: sc.Test.Ignores, Probed: p.isProbed, KeepsLeads: env.Setup.Scout, StopSignal: signal, Hide: env.Hide,
		Keys: moment.KeysNamed(sc.Test.KeyNames), Known: k.Ledger, Inspect: p.inspect,
	}, probe.NewMatcher(sc))
	p.Ledger.With(func(r *ledger.Records) { r.Current = r.Add(labs.Injection{Name: "baseline run"}) })
	return p, nil
}

// Patience returns how long a wait may last without progress.
func Patience(sc *labs.Scenario) time.Duration {
	return cmp.Or(sc.Timeout.Std(), timing.DefaultPatience)
}

func (p *Parts) isProbed(target string) bool {
	if p.env.Shared.Probed.Has(target) || p.Test.Names(target) {
		return true
	}
	return slices.ContainsFunc(p.Probes, func(probe labs.Probe) bool { return probe.Reads(target) })
}

// inspect shows each change and each publish of the program to the parts that must see it first.
func (p *Parts) inspect(ctx context.Context, i *ledger.Instance, m moment.Moment, data []byte, ops []operation.Operation) {
	p.way.Inspect(ctx, m)
	if m.Verb != moment.Publish {
		p.Injector.HoldForRace(ctx, i, m)
		working := ledger.Read(p.Ledger, func(r *ledger.Records) bool { return i.Ready && len(r.Trials[0].Messages) > 0 })
		p.footprint.Note(ctx, m, data, ops, working || m.Numbers != nil)
		p.Clock.NoteRequest(i, m, ops)
		p.noteUpkeep(i, m, ops)
	}
	if p.data != nil {
		p.data.Inspect(ctx, i, m, data, ops)
	}
}

// Clues returns what helps the user with a failed set-up. Call it before Close.
func (p *Parts) Clues(h *history.History) instance.Clues {
	c := p.Supervisor.Clues(&h.Course)
	if rows := p.Prober.ForeignRows(); rows != nil {
		c.Rows, c.Row = len(rows), rows[0]
	}
	return c
}

// Close ends the program and all connections, and returns the copies of the older files that it has rewritten.
func (p *Parts) Close(ctx context.Context) (copies map[string]string) {
	p.client.Close()
	p.Supervisor.Close(ctx)
	p.footprint.Stores().Close()
	return p.guard.Copies()
}

// Finish completes a history after Close, and returns the output of each trial.
func (p *Parts) Finish(h *history.History) []map[string]*launch.Tail {
	h.Waits = wait.Explain(p.Loop.Waits(), p.Profile)
	return p.Recorder.Finish(h, p.Clock.Now(), p.Prober.Reading()+p.footprint.Reading())
}
