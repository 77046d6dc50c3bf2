package run

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/progress"
	"github.com/mqlab/mqlab/servicetest/protect"
	"github.com/mqlab/mqlab/servicetest/run/baseline"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/run/done"
	"github.com/mqlab/mqlab/servicetest/run/feed"
	"github.com/mqlab/mqlab/servicetest/run/inject"
	"github.com/mqlab/mqlab/servicetest/run/instance"
	"github.com/mqlab/mqlab/servicetest/run/loop"
	"github.com/mqlab/mqlab/servicetest/run/output"
	"github.com/mqlab/mqlab/servicetest/run/probes"
	"github.com/mqlab/mqlab/servicetest/run/request"
	"github.com/mqlab/mqlab/servicetest/run/wait"
	"github.com/mqlab/mqlab/servicetest/sources"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// running is a run in progress. Each of its parts needs only those before it.
type running struct {
	Scenario   *scenario.Scenario
	Test       *scenario.Test
	Probes     []scenario.Probe
	Source     sources.Source
	Setup      *history.Setup
	Profile    *history.Profile
	Course     *history.Course
	Progress   *progress.Reporter
	Ledger     *ledger.Ledger
	Hide       output.Filter
	Clock      *clock.Clock
	Loop       *loop.Loop
	Supervisor *instance.Supervisor
	Prober     *probes.Prober
	Done       *done.Tracker
	Invariants *probes.Invariants
	Recorder   *Recorder
	client     *request.Client
	Waiter     *wait.Waiter
	Feeder     *feed.Feeder
	Injector   *inject.Injector
	Profiler   *baseline.Profiler
	Lines      *baseline.LineFinder

	world     World
	env       Environment
	known     Knowledge
	data      *protect.Data // nil if the guard has nothing to protect, and nothing to learn
	recording Recording
	watch     watch
	interim   interim
	upkeep    upkeep
	keys      keyUse
	numbers   numbers
	erased    []string       // see Knowledge
	next      int64          // the script's number of the next message
	episodes  map[string]int // of each message, by the number that was sent
	began     time.Time
	ahead     time.Duration // of the clock, at that time

	measures     bool   // the line of the first message must be as its faults find it
	restorePolls func() // see adoptPace
}

// addRecords creates the profile and the ledger, which all other parts share.
func (r *running) addRecords() error {
	env, sc, k := &r.env, r.env.Scenario, r.known
	r.Scenario, r.Test, r.Source, r.Setup = sc, sc.Test, env.Source, new(env.Setup)
	r.Progress = &progress.Reporter{Report: env.Progress}
	for _, text := range sc.Test.Probes() {
		parsed, err := scenario.ParseProbe(text)
		if err != nil {
			return err
		}
		if parsed.Kind != scenario.ProbeState { // which only asks for the comparison that every test has
			r.Probes = append(r.Probes, parsed)
		}
	}
	signal, err := scenario.ParseSignal(sc.Test.StopSignal)
	if err != nil {
		return err
	}
	r.Setup.ByCommand = sc.Send != ""
	r.Profile = &history.Profile{Source: env.Source.Traits(), Settle: sc.Settle.Std(), Next: feed.Describe(sc)}
	r.Profile.Process.Signal = history.Word(scenario.SignalName(signal))
	r.Profile.Process.Grace = cmp.Or(sc.Test.StopGrace.Std(), timing.Grace)
	r.Course = &history.Course{Stage: history.Baseline, Started: env.Clock.Now(), CommitWait: timing.FirstCommit(Patience(sc))}
	if k.Surveyed() {
		*r.Profile, r.Course.Stage = k.Profile, history.Faults
	}
	r.Ledger = ledger.New(ledger.Config{
		Clock: env.Clock, Source: r.Profile.Source, Inputs: sc.Inputs(), Fixed: sc.Supply() > 0, Ready: env.Source.Ready,
		Ignores: sc.Test.Ignores, Probed: r.isProbed, StopSignal: signal, Hide: env.Hide,
		Keys: moment.KeysNamed(sc.Test.KeyNames), Known: k.Ledger, Inspect: r.inspect,
	}, probe.NewMatcher(sc))
	r.Ledger.With(func(records *ledger.Records) { records.Current = records.Add(scenario.Injection{Name: "baseline run"}) })
	return nil
}

// Patience returns how long a wait may last without progress.
func Patience(sc *scenario.Scenario) time.Duration {
	return cmp.Or(sc.Timeout.Std(), timing.DefaultPatience)
}

func (r *running) isProbed(target string) bool {
	if r.env.Shared.Probed.Has(target) || r.Test.Names(target) {
		return true
	}
	return slices.ContainsFunc(r.Probes, func(probe scenario.Probe) bool { return probe.Reads(target) })
}

// inspect shows each change and each publish of the program to the parts that must see it first.
func (r *running) inspect(ctx context.Context, i *ledger.Instance, m moment.Moment, data []byte, ops []operation.Operation) {
	r.watchChange(ctx, m)
	if m.Verb != moment.Publish {
		r.Injector.HoldForRace(ctx, i, m)
		working := ledger.Read(r.Ledger, func(records *ledger.Records) bool { // a fault for the first message has no lead-in
			return i.Ready && slices.ContainsFunc(records.Trials, func(t *ledger.Trial) bool { return len(t.Messages) > 0 })
		})
		r.Done.Note(ctx, m, data, ops, working || m.Numbers != nil)
		r.Clock.NoteRequest(i, m, ops)
		r.noteUpkeep(i, m, ops)
		r.noteKeys(i, m, ops)
	}
	if r.data != nil {
		r.data.Inspect(ctx, i, m, data, ops)
	}
}

// clues returns what helps the user with a failed set-up. Call it before close.
func (r *running) clues() instance.Clues {
	c := r.Supervisor.Clues()
	if rows := r.Prober.ForeignRows(); rows != nil {
		c.Rows, c.Row = len(rows), rows[0]
	}
	return c
}

// close ends the program and all connections.
func (r *running) close(ctx context.Context) {
	r.client.Close()
	r.Supervisor.Close(ctx)
	r.Done.Stores.Close()
}

// complete finishes a history, and returns the output of each trial.
func (r *running) complete(h *history.History) []map[string]*launch.Tail {
	h.Waits = wait.Explain(r.Loop.Waits(), r.Profile)
	return r.Recorder.Finish(h, r.Clock.Now(), r.Prober.Reading()+r.Done.Reading())
}
