package explore

import (
	"cmp"
	"context"
	"slices"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/operation"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/inplace"
	"github.com/mqlab/mqlab/labs/internal/inplace/schedule"
	"github.com/mqlab/mqlab/labs/internal/inplace/state"
	"github.com/mqlab/mqlab/labs/internal/protect"
	"github.com/mqlab/mqlab/labs/internal/protect/harm"
	"github.com/mqlab/mqlab/labs/internal/run/baseline"
	"github.com/mqlab/mqlab/labs/internal/run/clock"
	"github.com/mqlab/mqlab/labs/internal/run/feed"
	"github.com/mqlab/mqlab/labs/internal/run/inject"
	"github.com/mqlab/mqlab/labs/internal/run/instance"
	"github.com/mqlab/mqlab/labs/internal/run/loop"
	"github.com/mqlab/mqlab/labs/internal/run/output"
	"github.com/mqlab/mqlab/labs/internal/run/progress"
	"github.com/mqlab/mqlab/labs/internal/run/record"
	"github.com/mqlab/mqlab/labs/internal/run/request"
	"github.com/mqlab/mqlab/labs/internal/run/wait"
	"github.com/mqlab/mqlab/labs/internal/store"
	"github.com/mqlab/mqlab/labs/probe"
)

// parts holds the parts of the engine, in an order in which each needs only those before it. They do not know this struct.
type parts struct {
	setup     *history.Setup
	profile   *history.Profile
	course    *history.Course
	progress  *progress.Reporter
	probed    *state.ProbedFiles
	ledger    *ledger.Ledger
	reader    *state.Reader
	stores    *store.Stores
	backlog   *protect.Backlog
	guard     *harm.Guard
	data      *protect.Data
	hide      output.Filter
	unguarded bool // the guard has nothing to protect, and nothing to learn

	clock      *clock.Clock
	loop       *loop.Loop
	supervisor *instance.Supervisor
	comparer   *state.Comparer
	prober     *state.Prober
	totals     *state.Totals
	recorder   *record.Recorder
	client     *request.Client
	waiter     *wait.Waiter
	feeder     *feed.Feeder

	injector  *inject.Injector
	scheduler *schedule.Scheduler
	lines     *baseline.LineFinder
}

// assemble connects the parts of the engine.
func (e *Engine) assemble() (*parts, error) {
	var probes []labs.Probe
	for _, text := range e.Scenario.Test.Probes() {
		p, err := labs.ParseProbe(text)
		if err != nil {
			return nil, err
		}
		probes = append(probes, p)
	}
	signal, err := labs.ParseSignal(e.Scenario.Test.StopSignal)
	if err != nil {
		return nil, err
	}
	p := new(parts)
	p.addRecords(e, probes, signal)
	p.addProtection(e)
	p.addProgram(e)
	p.addState(e, probes)
	p.addMessages(e)
	p.addFaults(e)
	p.ledger.Inspect = p.inspect
	return p, nil
}

// inspect shows each change and each publish of the program to the parts that must see it first.
func (p *parts) inspect(ctx context.Context, i *ledger.Instance, m moment.Moment, data []byte, ops []operation.Operation) {
	if m.Verb != moment.Publish {
		p.injector.HoldForRace(ctx, i, m)
		working := ledger.Read(p.ledger, func(r *ledger.Records) bool { return i.Ready && len(r.Trials[0].Messages) > 0 })
		p.reader.Note(ctx, m, data, ops, working || m.Numbers != nil)
		p.clock.NoteRequest(i, m, ops)
	}
	if !p.unguarded {
		p.data.Inspect(ctx, i, m, data, ops)
	}
}

func (p *parts) addRecords(e *Engine, probes []labs.Probe, signal syscall.Signal) {
	sc := e.Scenario
	p.setup = new(e.Setup)
	p.setup.ByCommand = sc.Send != ""
	p.profile = &history.Profile{Source: e.Source.Traits(), Settle: sc.Settle.Std(), Next: feed.Describe(sc)}
	p.profile.Process.Signal = history.Word(labs.SignalName(signal))
	p.profile.Process.Grace = cmp.Or(sc.Test.StopGrace.Std(), timing.Grace)
	p.course = &history.Course{Stage: history.Baseline, Started: e.Clock.Now(), CommitWait: timing.FirstCommit(patienceOf(sc))}
	p.progress = progress.NewReporter(e.Progress)
	p.probed = cmp.Or(e.probed, new(state.ProbedFiles))
	probed := func(target string) bool {
		if p.probed.Has(target) {
			return true
		}
		return sc.Test.Names(target) || slices.ContainsFunc(probes, func(p labs.Probe) bool { return p.Reads(target) })
	}
	p.ledger = ledger.New(ledger.Config{
		Clock: e.Clock, Source: p.profile.Source, Inputs: sc.Inputs(), Fixed: sc.Supply() > 0, Ready: e.Source.Ready, Ignores: sc.Test.Ignores, Probed: probed,
		KeepsLeads: e.Setup.Scout, StopSignal: signal, Hide: e.Hide, Keys: moment.KeysNamed(sc.Test.KeyNames),
	}, probe.NewMatcher(sc))
	p.ledger.With(func(r *ledger.Records) { r.Current = r.Add(labs.Injection{Name: "baseline run"}) })
	p.reader, p.stores = state.NewReader(sc, probes)
}

func (p *parts) addProtection(e *Engine) {
	sc, earlier := e.Scenario, protect.NewEarlierTests(e.Scenario, e.Earlier)
	p.backlog = &protect.Backlog{Earlier: earlier, Ledger: p.ledger, Source: e.Source, Course: p.course, Progress: p.progress}
	if sc.Jobs() {
		p.backlog.Reach = sc.Test.Reach
	}
	if e.Setup.Broker.Adopted {
		p.ledger.Leftover, p.ledger.TemporaryStore = earlier.Mention, protect.TemporaryStore(sc.Test)
		if p.profile.Source.Subscribes() {
			p.backlog.Sifter, _ = e.Source.(sources.Sifter)
		}
	}
	ours := func(text string) bool {
		return earlier.Mention([]byte(text)) ||
			ledger.Read(p.ledger, func(r *ledger.Records) bool { return r.Matcher.FindEncoded([]byte(text)) != nil })
	}
	p.guard = harm.New(harm.Config{
		Began: cmp.Or(e.began, e.Clock.Now()), Ours: ours, Message: sc.Templates(), Locate: p.stores.Locate,
		Disposable: sc.Test.Disposable, State: e.state, Warn: p.progress.WarnLater,
	})
	p.data = &protect.Data{Guard: p.guard, Ledger: p.ledger, Fence: e.Fence, OwnBroker: !e.Setup.Broker.Adopted, RealTime: e.Time == nil}
	if e.sandbox != nil {
		p.data.Sandbox = e.sandbox
	}
	p.hide = output.Filter{Secrets: p.ledger.Hide, Older: cmp.Or(e.older, p.guard.Older)}
	p.unguarded = e.older != nil && len(sc.Test.Reach) == 0
	p.ledger.AutoAcking, p.ledger.Temporary, p.ledger.HideOlder = p.backlog.CheckOther, p.data.Temporary, p.hide.Older.HideMoment
}

func (p *parts) addProgram(e *Engine) {
	test := e.Scenario.Test
	p.clock = &clock.Clock{
		Clock: e.Clock, Time: e.Time, Fence: e.Fence, Wait: test.Wait.Std(), HasServers: len(test.Servers) > 0 || test.Sandbox && !test.InContainer(),
		Ledger: p.ledger, Profile: p.profile, Course: p.course, Progress: p.progress,
	}
	p.clock.Broker, _ = e.Source.(clock.Broker)
	p.loop = loop.New(p.clock, p.ledger, p.profile)
	p.ledger.Nudge, p.ledger.Wake = p.clock.AdvanceDeadlines, p.loop.Wake
	p.supervisor = &instance.Supervisor{
		Command: e.Command, Group: e.Scenario.DestinationOf("").Readers(), Open: e.Open, Source: e.Source,
		Clock: p.clock, Loop: p.loop, Ledger: p.ledger, Profile: p.profile, Hide: p.hide,
	}
}

func (p *parts) addState(e *Engine, probes []labs.Probe) {
	test := e.Scenario.Test
	p.comparer = &state.Comparer{Reader: p.reader, Test: test, Clock: e.Clock, Ledger: p.ledger, Profile: p.profile, Course: p.course}
	p.prober = &state.Prober{
		Read: e.Read, Check: e.Check, StopProgram: p.supervisor.Stop, Files: p.probed, Comparer: p.comparer, Test: test,
		Setup: p.setup, Clock: e.Clock, Ledger: p.ledger, Profile: p.profile, Course: p.course,
	}
	p.prober.Use(probes)
	p.comparer.Counts = p.setup.ComparesState()
	p.totals = &state.Totals{Prober: p.prober, Comparer: p.comparer, Ledger: p.ledger, Course: p.course, Hide: p.hide}
	p.recorder = &record.Recorder{
		Judge: e.Judge, Fence: e.Fence, Test: test, Source: e.Source,
		Setup: p.setup, Profile: p.profile, Course: p.course, Ledger: p.ledger, Hide: p.hide,
		Prober: p.prober, Comparer: p.comparer, Totals: p.totals,
	}
}

func (p *parts) addMessages(e *Engine) {
	patience := patienceOf(e.Scenario)
	p.client = &request.Client{
		Call: e.Call, Patience: patience,
		Clock: p.clock, Ledger: p.ledger, Profile: p.profile, Supervisor: p.supervisor, Prober: p.prober,
	}
	p.waiter = &wait.Waiter{
		Patience: patience, Source: e.Source, Unnumbered: e.Scenario.Supply() > 0,
		Clock: p.clock, Loop: p.loop, Ledger: p.ledger, Profile: p.profile, Course: p.course, Progress: p.progress,
		Supervisor: p.supervisor, Prober: p.prober, Client: p.client,
	}
	p.feeder = &feed.Feeder{
		Scenario: e.Scenario, Reserve: e.Reserve, SentWord: e.SentWord, Patience: patience, Source: e.Source,
		Clock: p.clock, Loop: p.loop, Ledger: p.ledger, Profile: p.profile,
		Waiter: p.waiter, Prober: p.prober, Comparer: p.comparer, Client: p.client,
	}
}

func (p *parts) addFaults(e *Engine) {
	sc, patience := e.Scenario, patienceOf(e.Scenario)
	world := &inplace.World{
		Patience: patience, Source: e.Source,
		Profile: p.profile, Course: p.course, Progress: p.progress, Clock: p.clock, Loop: p.loop, Ledger: p.ledger,
		Backlog: p.backlog, Supervisor: p.supervisor, Prober: p.prober, Totals: p.totals, Waiter: p.waiter, Feeder: p.feeder, Recorder: p.recorder,
	}
	p.injector = &inject.Injector{
		World: world, Reference: &state.Footprint{Comparer: p.comparer, Totals: p.totals},
		Outage: sc.Test.Outage.Std(), Patience: patience, Source: e.Source,
		Setup: p.setup, Profile: p.profile, Course: p.course, Progress: p.progress, Clock: p.clock, Loop: p.loop, Ledger: p.ledger,
		Supervisor: p.supervisor, Prober: p.prober, Comparer: p.comparer, Client: p.client, Waiter: p.waiter, Feeder: p.feeder, Recorder: p.recorder,
	}
	profiler := &baseline.Profiler{
		Patience: patience, Fence: e.Fence, Source: e.Source, Hide: p.hide,
		Profile: p.profile, Course: p.course, Progress: p.progress, Clock: p.clock, Loop: p.loop, Ledger: p.ledger,
		Supervisor: p.supervisor, Prober: p.prober, Comparer: p.comparer, Totals: p.totals, Waiter: p.waiter, Feeder: p.feeder,
	}
	learner := &baseline.Learner{
		Scenario: sc, Hide: p.hide, Setup: p.setup, Profile: p.profile, Course: p.course, Clock: p.clock, Ledger: p.ledger,
		Supervisor: p.supervisor, Prober: p.prober, Comparer: p.comparer, Totals: p.totals, Waiter: p.waiter, Feeder: p.feeder, Profiler: profiler,
	}
	p.scheduler = &schedule.Scheduler{
		Scenario: sc, Failed: e.Failed, Budget: schedule.NewBudget(e.Clock, e.Setup.Choice.Budget, e.Elapsed), Judge: e.Judge, Source: e.Source,
		Setup: p.setup, Profile: p.profile, Course: p.course, Progress: p.progress, Clock: p.clock, Ledger: p.ledger,
		Backlog: p.backlog, Supervisor: p.supervisor, Prober: p.prober, Totals: p.totals, Feeder: p.feeder, Recorder: p.recorder,
		World: world, Injector: p.injector, Profiler: profiler, Learner: learner,
	}
	p.lines = &baseline.LineFinder{
		Code: e.Setup.Choice.Code, Profile: p.profile, Course: p.course, Progress: p.progress, Clock: e.Clock, Ledger: p.ledger,
		Supervisor: p.supervisor, Waiter: p.waiter, Feeder: p.feeder,
	}
}

func patienceOf(sc *labs.Scenario) time.Duration {
	return cmp.Or(sc.Timeout.Std(), timing.DefaultPatience)
}
