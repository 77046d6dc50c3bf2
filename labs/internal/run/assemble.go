package run

import (
	"cmp"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/internal/protect"
	"github.com/mqlab/mqlab/labs/internal/protect/harm"
	"github.com/mqlab/mqlab/labs/internal/run/baseline"
	"github.com/mqlab/mqlab/labs/internal/run/clock"
	"github.com/mqlab/mqlab/labs/internal/run/feed"
	"github.com/mqlab/mqlab/labs/internal/run/inject"
	"github.com/mqlab/mqlab/labs/internal/run/instance"
	"github.com/mqlab/mqlab/labs/internal/run/loop"
	"github.com/mqlab/mqlab/labs/internal/run/probes"
	"github.com/mqlab/mqlab/labs/internal/run/read"
	"github.com/mqlab/mqlab/labs/internal/run/record"
	"github.com/mqlab/mqlab/labs/internal/run/request"
	"github.com/mqlab/mqlab/labs/internal/run/wait"
	"github.com/mqlab/mqlab/labs/probe"
)

// Assemble connects the parts of a run.
func (p *Parts) Assemble(footprint Footprint, way Way) {
	p.footprint, p.way = footprint, way
	p.addProtection()
	p.addProgram()
	p.addEvidence()
	p.addMessages()
	p.addFaults()
}

func (p *Parts) addProtection() {
	e := &p.env
	matcher := ledger.Read(p.Ledger, func(r *ledger.Records) *probe.Matcher { return r.Matcher })
	ours := func(text string) bool { // must not take the ledger's lock, under which a report hides its values
		return p.Earlier.Mention([]byte(text)) || matcher.FindEncoded([]byte(text)) != nil
	}
	p.guard = harm.New(harm.Config{
		Began: cmp.Or(e.Began, e.Clock.Now()), Ours: ours, Message: p.Scenario.Templates(), Locate: p.footprint.Stores().Locate,
		Disposable: p.Test.Disposable, State: e.State, Warn: p.Progress.WarnLater,
	})
	data := &protect.Data{
		Guard: p.guard, Ledger: p.Ledger, Fence: e.Fence, OwnBroker: !e.Setup.Broker.Adopted, RealTime: e.Time == nil, Sandbox: e.Sandbox,
	}
	if !p.known.Surveyed() || e.Shared.older.Load() == nil { // the guard is about to read the older texts, which later runs then hide too
		e.Shared.older.Store(p.guard.Older)
	}
	if !p.known.Surveyed() || p.Test.Reaches() {
		p.data = data
	}
	p.Hide = e.Shared.Filter(p.Ledger.Hide)
	p.Ledger.Temporary, p.Ledger.HideOlder = data.Temporary, p.Hide.Older.HideMoment
}

func (p *Parts) addProgram() {
	e := &p.env
	p.Clock = &clock.Clock{
		Clock: e.Clock, Time: e.Time, Fence: e.Fence, Wait: p.Test.Wait.Std(), HasServers: e.HasServers,
		Ledger: p.Ledger, Profile: p.Profile, Course: p.Course, Progress: p.Progress,
	}
	p.Clock.Broker, _ = e.Source.(clock.Broker)
	if p.known.Clock.SlowTimer {
		p.Clock.NoteSlowTimer()
	}
	p.Loop = loop.New(p.Clock, p.Ledger, p.Profile)
	p.Ledger.Nudge, p.Ledger.Wake = p.Clock.AdvanceDeadlines, p.Loop.Wake
	p.Supervisor = &instance.Supervisor{
		Command: e.Command, Group: p.Scenario.DestinationOf("").Readers(), Open: e.Open, Source: p.Source, Known: p.known.Starts,
		Clock: p.Clock, Loop: p.Loop, Ledger: p.Ledger, Profile: p.Profile, Hide: p.Hide,
	}
}

func (p *Parts) addEvidence() {
	e := &p.env
	p.Prober = &probes.Prober{
		Read: e.Read, Check: e.Check, StopProgram: p.Supervisor.Stop, Files: &e.Shared.Probed, Footprint: p.footprint, Test: p.Test,
		Retention: probes.Retention{Lasted: p.known.RowsLast}, Proven: p.known.Surveyed(),
		Setup: p.Setup, Clock: e.Clock, Ledger: p.Ledger, Profile: p.Profile, Course: p.Course,
	}
	p.Prober.Use(p.Probes)
	p.Invariants = &probes.Invariants{Prober: p.Prober, Hide: p.Hide.Text}
	p.Recorder = &record.Recorder{
		Fence: e.Fence, Test: p.Test, Source: p.Source, Complete: p.way.Complete,
		Setup: p.Setup, Profile: p.Profile, Course: p.Course, Ledger: p.Ledger, Hide: p.Hide, Prober: p.Prober, Invariants: p.Invariants,
	}
}

func (p *Parts) addMessages() {
	e, patience := &p.env, Patience(p.Scenario)
	p.client = &request.Client{
		Call: e.Call, Patience: patience,
		Clock: p.Clock, Ledger: p.Ledger, Profile: p.Profile, Supervisor: p.Supervisor, Prober: p.Prober,
	}
	p.Waiter = &wait.Waiter{
		Patience: patience, Source: p.Source, Unnumbered: p.Scenario.Supply() > 0, Known: p.known.Waits,
		Clock: p.Clock, Loop: p.Loop, Ledger: p.Ledger, Profile: p.Profile, Course: p.Course, Progress: p.Progress,
		Supervisor: p.Supervisor, Prober: p.Prober, Client: p.client,
	}
	p.Feeder = &feed.Feeder{
		Scenario: p.Scenario, Reserve: e.Reserve, First: p.known.First, SentWord: e.SentWord, Patience: patience, Source: p.Source,
		Clock: p.Clock, Loop: p.Loop, Ledger: p.Ledger, Profile: p.Profile, Supervisor: p.Supervisor,
		Waiter: p.Waiter, Prober: p.Prober, Client: p.client,
	}
}

func (p *Parts) addFaults() {
	patience := Patience(p.Scenario)
	p.Injector = &inject.Injector{
		World: p.way, Outage: p.Test.Outage.Std(), Patience: patience, Source: p.Source,
		Setup: p.Setup, Profile: p.Profile, Course: p.Course, Progress: p.Progress, Clock: p.Clock, Loop: p.Loop, Ledger: p.Ledger,
		Supervisor: p.Supervisor, Prober: p.Prober, Client: p.client, Waiter: p.Waiter, Feeder: p.Feeder,
	}
	p.Profiler = &baseline.Profiler{
		Patience: patience, Fence: p.env.Fence, Source: p.Source, Hide: p.Hide, Footprint: p.footprint, EndPeriod: p.way.EndPeriod,
		Trial: read.Trials(p.Ledger)[0], Background: p.known.Background,
		Profile: p.Profile, Course: p.Course, Progress: p.Progress, Clock: p.Clock, Loop: p.Loop, Ledger: p.Ledger,
		Supervisor: p.Supervisor, Prober: p.Prober, Waiter: p.Waiter, Feeder: p.Feeder,
	}
	p.Lines = &baseline.LineFinder{
		Code: p.Setup.Choice.Code, Profile: p.Profile, Course: p.Course, Progress: p.Progress, Clock: p.env.Clock, Ledger: p.Ledger,
		Supervisor: p.Supervisor, Waiter: p.Waiter, Feeder: p.Feeder,
	}
}
