package run

import (
	"cmp"

	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/protect"
	"github.com/mqlab/mqlab/servicetest/protect/harm"
	"github.com/mqlab/mqlab/servicetest/run/baseline"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/run/done"
	"github.com/mqlab/mqlab/servicetest/run/feed"
	"github.com/mqlab/mqlab/servicetest/run/inject"
	"github.com/mqlab/mqlab/servicetest/run/instance"
	"github.com/mqlab/mqlab/servicetest/run/loop"
	"github.com/mqlab/mqlab/servicetest/run/probes"
	"github.com/mqlab/mqlab/servicetest/run/request"
	"github.com/mqlab/mqlab/servicetest/run/wait"
)

// assemble connects the parts of a run.
func (r *running) assemble() error {
	if err := r.addRecords(); err != nil {
		return err
	}
	r.Done = &done.Tracker{Test: r.Test, Profile: r.Profile, Clock: r.env.Clock, Ledger: r.Ledger, Reader: done.NewReader(r.Scenario, r.Probes)}
	r.addProtection()
	r.addProgram()
	r.addEvidence()
	r.addMessages()
	r.addFaults()
	return nil
}

func (r *running) addProtection() {
	e := &r.env
	matcher := ledger.Read(r.Ledger, func(records *ledger.Records) *probe.Matcher { return records.Matcher })
	earlier := probe.NewMatcher(r.Scenario)
	if !r.known.Surveyed() { // the survey deals with what earlier tests have left
		for _, number := range e.Earlier {
			earlier.Add(number)
		}
	}
	ours := func(text string) bool { // must not take the ledger's lock, under which a report hides its values
		return earlier.Find([]byte(text)) != nil || matcher.FindEncoded([]byte(text)) != nil
	}
	guard := harm.New(harm.Config{
		Began: e.Began, Ours: ours, Message: r.Scenario.Templates(), Locate: r.Done.Stores.Locate, Disposable: r.Test.Disposable, Sandbox: r.world,
		Earlier: r.known.Edits,
	})
	data := &protect.Data{Guard: guard, Ledger: r.Ledger, RealTime: e.Time == nil}
	if !r.known.Surveyed() || e.Shared.older.Load() == nil { // the guard is about to read the older texts, which later runs then hide too
		e.Shared.older.Store(guard.Older)
	}
	if !r.known.Surveyed() || r.Test.Reaches() {
		r.data = data
	}
	r.Hide = e.Shared.Filter(r.Ledger.Hide)
	r.Ledger.Temporary, r.Ledger.HideOlder = data.Temporary, r.Hide.Older.HideMoment
}

func (r *running) addProgram() {
	e := &r.env
	r.Clock = &clock.Clock{
		Clock: e.Clock, Time: e.Time, Fence: e.Fence, Wait: cmp.Or(r.Test.Wait.Std(), r.known.Wait),
		Ledger: r.Ledger, Profile: r.Profile, Course: r.Course, Progress: r.Progress,
	}
	r.Clock.Broker, _ = e.Source.(clock.Broker)
	if r.known.Clock.SlowTimer {
		r.Clock.NoteSlowTimer()
	}
	r.Loop = loop.New(r.Clock, r.Ledger, r.Profile)
	r.Ledger.Nudge, r.Ledger.Wake = r.Clock.AdvanceDeadlines, r.Loop.Wake
	r.Supervisor = &instance.Supervisor{
		Command: r.Test.Command, Group: r.Scenario.DestinationOf("").Readers(), Open: e.Open, Source: r.Source, Known: r.known.Starts,
		Clock: r.Clock, Loop: r.Loop, Ledger: r.Ledger, Profile: r.Profile, Hide: r.Hide, IsAtRest: r.isAtRest,
	}
}

func (r *running) addEvidence() {
	e := &r.env
	r.Prober = &probes.Prober{
		Read: e.Read, Check: e.Check, StopProgram: r.Supervisor.Stop, Files: &e.Shared.Probed, Footprint: r.Done, Test: r.Test,
		Retention: probes.Retention{Lasted: r.known.RowsLast}, Proven: r.known.Surveyed(),
		Setup: r.Setup, Clock: e.Clock, Ledger: r.Ledger, Profile: r.Profile, Course: r.Course,
	}
	r.Prober.Use(r.Probes)
	r.Done.Prober = r.Prober
	r.Invariants = &probes.Invariants{Prober: r.Prober, Hide: r.Hide.Text}
	r.Recorder = &Recorder{
		Fence: e.Fence, Test: r.Test, Source: r.Source,
		Setup: r.Setup, Profile: r.Profile, Course: r.Course, Ledger: r.Ledger, Hide: r.Hide, Prober: r.Prober, Invariants: r.Invariants,
	}
}

func (r *running) addMessages() {
	e, patience := &r.env, Patience(r.Scenario)
	r.client = &request.Client{
		Call: e.Call, Patience: patience, Learns: !r.known.Surveyed(),
		Clock: r.Clock, Ledger: r.Ledger, Profile: r.Profile, Supervisor: r.Supervisor, Prober: r.Prober,
	}
	r.Waiter = &wait.Waiter{
		Patience: patience, Source: r.Source, Unnumbered: r.Scenario.Supply() > 0, Known: r.known.Waits,
		Clock: r.Clock, Loop: r.Loop, Ledger: r.Ledger, Profile: r.Profile, Course: r.Course, Progress: r.Progress,
		Supervisor: r.Supervisor, Prober: r.Prober, Client: r.client,
	}
	r.Feeder = &feed.Feeder{
		Scenario: r.Scenario, Reserve: e.Reserve, First: r.known.First, Now: r.now, SentWord: e.SentWord, Patience: patience, Source: r.Source,
		Clock: r.Clock, Loop: r.Loop, Ledger: r.Ledger, Profile: r.Profile, Supervisor: r.Supervisor,
		Waiter: r.Waiter, Prober: r.Prober, Done: r.Done, Client: r.client,
	}
}

func (r *running) addFaults() {
	patience := Patience(r.Scenario)
	r.Injector = &inject.Injector{
		BeforeFollowUp: r.beforeFollowUp, HoldJobs: r.holdJobs, Invariants: r.Invariants, Done: r.Done, Outage: r.Test.Outage.Std(), Patience: patience, Source: r.Source,
		Setup: r.Setup, Profile: r.Profile, Course: r.Course, Clock: r.Clock, Loop: r.Loop, Ledger: r.Ledger,
		Supervisor: r.Supervisor, Prober: r.Prober, Client: r.client, Waiter: r.Waiter, Feeder: r.Feeder,
	}
	r.Profiler = &baseline.Profiler{
		Patience: patience, Source: r.Source, Hide: r.Hide, Done: r.Done, Invariants: r.Invariants,
		Trial: ledger.Trials(r.Ledger)[0], Background: r.known.Background,
		Profile: r.Profile, Course: r.Course, Progress: r.Progress, Clock: r.Clock, Loop: r.Loop, Ledger: r.Ledger,
		Supervisor: r.Supervisor, Prober: r.Prober, Waiter: r.Waiter, Feeder: r.Feeder,
	}
	r.Lines = &baseline.LineFinder{
		Code: r.Setup.Choice.Code, Profile: r.Profile, Course: r.Course, Clock: r.env.Clock, Ledger: r.Ledger,
		Supervisor: r.Supervisor, Waiter: r.Waiter, Feeder: r.Feeder,
	}
}
