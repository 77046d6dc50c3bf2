package servicetest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/judge"
	"github.com/mqlab/mqlab/servicetest/timing"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/sandbox"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/experiment"
	"github.com/mqlab/mqlab/servicetest/run"
	"github.com/mqlab/mqlab/servicetest/sender"
)

// performExperiments gives each fault a world of its own.
func (t *Test) performExperiments(ctx context.Context, reserve func(int64) (int64, error)) (_ *Result, err error) {
	began, pool, c := time.Now(), newBrokerPool(t), sandbox.Config{}
	defer func() { err = errors.Join(err, pool.close()) }()
	if t.Broker.Origin().Product != brokers.NoProduct {
		c.Brokers = &sandbox.Brokers{Driver: t.Driver, Start: pool.start}
	}
	if !t.Lab.Scenario.Test.NoQuickStart {
		if c.Caches, err = sandbox.NewCaches(); err != nil {
			return nil, err
		}
		c.Caches.Bytecode = t.Lab.Scenario.Test.InContainer()
	}
	defer func() { err = errors.Join(err, c.Caches.Close()) }()
	return t.withSandbox(ctx, c, func(box *sandbox.Sandbox) (*Result, error) { return t.experiment(ctx, box, pool, began, reserve) })
}

// experiment makes each fault an experiment that begins with a snapshot of the sandbox.
func (t *Test) experiment(ctx context.Context, box *sandbox.Sandbox, pool *brokerPool, began time.Time, reserve func(int64) (int64, error)) (*Result, error) {
	first, err := reserve(1)
	if err != nil {
		return nil, err
	}
	shared, hide := new(run.Shared), t.Hide
	if hide == nil {
		hide = func(text string) string { return text }
	}
	var newNumbers func(int64) (int64, error)
	if t.Lab.Scenario.NeedsNewNumbers() {
		first, newNumbers = scenario.WellBefore(first), reserve
	} else {
		t.sends = &sender.Replays{Replayed: func() {
			box.Say("send", "only talks to Redis, so mqlab repeats its requests, with new times and IDs")
		}}
	}
	x := experiment.Test{
		Sandbox:  &privateWorld{Sandbox: box, test: *t, began: began, shared: shared, newNumbers: newNumbers},
		Scenario: &t.Lab.Scenario, First: first,
		Failed: t.Failed, Budget: experiment.NewBudget(timing.System{}, t.Setup.Choice.Budget, time.Since(t.Began)),
		Filter: func() judge.Filter { return shared.Filter(hide) }, Withhold: t.topology.Withhold, Progress: t.Progress,
		SlowBrokers: pool.isSlow(), QuickStart: !t.Lab.Scenario.Test.NoQuickStart,
	}
	if t.Recording != nil {
		x.Archive = judge.NewArchive()
	}
	result, err := x.Run(ctx)
	if result == nil {
		return nil, err
	}
	if t.Recording != nil {
		err = errors.Join(err, json.NewEncoder(t.Recording).Encode(x.Archive))
	}
	return result, err
}

// JudgeAgain compares the experiments of a test anew, without running anything. It takes the test's history and what
// Test.Recording has got, and returns the history that the present rules give. Only the same release can read a recording.
func JudgeAgain(h *history.History, recording io.Reader) (*history.History, error) {
	var archive judge.Archive
	if err := json.NewDecoder(recording).Decode(&archive); err != nil {
		return nil, fmt.Errorf("read the recording: %w", err)
	}
	return archive.JudgeAgain(h)
}
