package explore

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/operation"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/footprint"
	"github.com/mqlab/mqlab/labs/probe"
)

// assemble connects the parts of the engine.
func (e *Engine) assemble() (*explorer, error) {
	sc, setup, traits := e.Scenario, e.Setup, e.Source.Traits()
	setup.ByCommand = sc.Send != ""
	var probes []*probeResult
	all := sc.Test.Probes()
	for i, text := range all {
		p, err := labs.ParseProbe(text)
		if err != nil {
			return nil, err
		}
		probes = append(probes, &probeResult{probe: p, expired: history.Counts{}})
		setup.Probes = append(setup.Probes, history.Probe{Kind: p.Kind, Text: p.Text, Events: i >= len(all)-len(sc.Test.Events)})
	}
	patience := patienceOf(sc)
	signal, err := labs.ParseSignal(sc.Test.StopSignal)
	if err != nil {
		return nil, err
	}
	probed := func(target string) bool {
		return sc.Test.Names(target) || slices.ContainsFunc(probes, func(r *probeResult) bool { return r.probe.Reads(target) })
	}
	config := ledger.Config{
		Clock: e.Clock, Source: traits, Inputs: sc.Inputs(), Ready: e.Source.Ready, Ignores: sc.Test.Ignores, Probed: probed,
		KeepsLeads: setup.Scout, StopSignal: signal, Hide: e.Hide, Keys: moment.KeysNamed(sc.Test.KeyNames),
	}
	backlog := &backlog{leftovers: newLeftovers(sc, e.Earlier)}
	if setup.Broker.Adopted {
		config.Leftover, config.TemporaryStore = backlog.leftovers.mention, temporaryStore(sc.Test)
	}
	if setup.Broker.Adopted && traits.Subscribes() {
		backlog.sifter, _ = e.Source.(sources.Sifter)
	}
	s := &shared{
		clock:    e.Clock,
		ledger:   ledger.New(config, probe.NewMatcher(sc)),
		source:   e.Source,
		mode:     modeOf(traits),
		profile:  &history.Profile{Source: traits, Settle: sc.Settle.Std()},
		course:   &history.Course{Stage: history.Baseline, Started: e.Clock.Now()},
		progress: e.Progress,
		warnings: make(chan string, timing.MostOfAKind),
	}
	s.profile.Process.Signal = history.Word(labs.SignalName(signal))
	s.profile.Process.Grace = cmp.Or(sc.Test.StopGrace.Std(), timing.Grace)
	s.course.CommitWait = timing.FirstCommit(patience)
	s.ledger.With(func(r *ledger.Records) { r.Current = r.Add(labs.Injection{Name: "baseline run"}) })
	backlog.shared = s
	s.ledger.AutoAcking = backlog.checkOther
	reader := newReader(sc, probes)
	supervisor := &supervisor{shared: s, command: e.Command, open: e.Open, safeguard: e.newSafeguard(s, backlog.leftovers, reader.stores)}
	auditor := &auditor{
		shared: s, reader: reader, test: sc.Test, counts: setup.ComparesState(), results: map[string]footprint.Result{},
	}
	s.ledger.Inspect = func(ctx context.Context, i *ledger.Instance, m moment.Moment, data []byte, ops []operation.Operation) {
		working := ledger.Read(s.ledger, func(r *ledger.Records) bool { return i.Ready && len(r.Trials[0].Messages) > 0 })
		if m.Verb != moment.Publish {
			reader.note(ctx, m, data, ops, working || m.Numbers != nil)
		}
		supervisor.safeguard.inspect(ctx, i, m, data, ops)
	}
	prober := &prober{
		shared: s, auditor: auditor, supervisor: supervisor, read: e.Read, check: e.Check, results: probes, scouts: setup.Scout,
		stages: map[int]stage{},
	}
	books := &books{shared: s, prober: prober}
	for _, text := range sc.Test.Invariants {
		p, _ := labs.ParseProbe(text) // the lab has been checked
		books.invariants = append(books.invariants, &invariant{probe: p})
	}
	client := &client{shared: s, supervisor: supervisor, prober: prober, call: e.Call, patience: patience}
	skipper := &skipper{shared: s, supervisor: supervisor, time: e.Time, fence: e.Fence, wait: sc.Test.Wait.Std()}
	nudger := &nudger{shared: s, skipper: skipper}
	s.ledger.Nudge = nudger.move
	waiter := &waiter{shared: s, supervisor: supervisor, prober: prober, client: client, skipper: skipper, nudger: nudger, patience: patience}
	injector := &injector{
		shared:     s,
		supervisor: supervisor,
		prober:     prober,
		waiter:     waiter,
		backlog:    backlog,
		books:      books,
		outage:     cmp.Or(sc.Test.Outage.Std(), timing.Outage),
		feeder:     &feeder{shared: s, waiter: waiter, scenario: sc, reserve: e.Reserve, sentWord: e.SentWord},
		recorder: &recorder{
			shared: s, supervisor: supervisor, prober: prober, setup: setup, judge: e.Judge, ordered: sc.Test.Ordered,
			fence: e.Fence, books: books,
		},
	}
	injector.feeder.cycler = newCycler(injector.feeder)
	waiter.proceed = injector.feeder.cycler.proceed
	idler := &idler{shared: s, nudger: nudger, awaited: map[string]bool{}}
	profiler := &profiler{shared: s, supervisor: supervisor, prober: prober, waiter: waiter, injector: injector, idler: idler}
	return &explorer{
		shared:     s,
		supervisor: supervisor,
		injector:   injector,
		profiler:   profiler,
		surveyor:   &surveyor{shared: s, profiler: profiler, injector: injector, auditor: auditor},
		setup:      setup,
		faults:     sc.Test.Faults,
	}, nil
}

func patienceOf(sc *labs.Scenario) time.Duration {
	return cmp.Or(sc.Timeout.Std(), timing.DefaultPatience)
}
