package explore

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/sandbox"
	"github.com/mqlab/mqlab/labs/servers"
)

// Sandboxed is the phase of a report about the sandbox. Progress.Name is a line for the user.
const Sandboxed Phase = "sandbox"

// performInSandbox is perform in a private world.
func (t *Test) performInSandbox(ctx context.Context, command []string, reserve func(int64) (int64, error)) (_ *Result, err error) {
	sc, test, began := t.Lab.Scenario, *t.Lab.Scenario.Test, time.Now()
	t.Progress = oneAtATime(t.Progress)
	box, err := sandbox.Open(ctx, sandbox.Config{
		Test: sc.Test, Seed: sc.Seed, Login: t.Protocol.Login, Patience: patienceOf(&sc),
		Note: func(line string) { t.Progress(Progress{Phase: Sandboxed, Name: line}) },
	})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, box.Close()) }()
	if err := t.setUp(ctx, box); err != nil {
		return nil, err
	}
	around := &surroundings{Group: servers.Group{Fence: box.Fence}, began: began, sandbox: box}
	if !test.RealTime {
		around.clock, around.Clock = box.Clock(), box.Clock()
	}
	test.Env, sc.Test = slices.Concat(test.Env, box.Env()), &test
	inside, leave := box.Context(ctx)
	defer leave()
	result, err := t.runEngine(inside, &sc, around, command, reserve)
	if ctx.Err() == nil && result != nil {
		box.MentionUnused()
	} else if ctx.Err() != nil && len(test.Reach) == 0 {
		err = errors.New("interrupted") // no data stays
	}
	if result != nil {
		addRefusals(result.History, box.Refused())
	}
	return result, err
}

func (t *Test) setUp(ctx context.Context, box *sandbox.Sandbox) error {
	switch broker := t.Broker.Origin(); {
	case broker.Product == brokers.NoProduct:
	case broker.Adopted:
		return errors.New("the sandbox needs a broker of its own, and this one was running before the test")
	case broker.Simulated():
		box.Say(broker.Product, "simulated")
	default:
		box.Say(broker.Product, broker.String()+", started for this test")
	}
	if err := box.Connect(ctx, t.Protocol, t.Broker.Origin().Address.URL()); err != nil {
		return err
	}
	return box.SetUp(ctx)
}

// addRefusals rules out SAFE for a program that was kept from a part of its work.
func addRefusals(h *history.History, places []string) {
	for _, place := range places {
		h.State.Gaps = append(h.State.Gaps, history.Gap{Place: place, Why: "the sandbox has refused it"})
	}
}

func oneAtATime(report func(Progress)) func(Progress) {
	var mu sync.Mutex
	return func(p Progress) {
		mu.Lock()
		defer mu.Unlock()
		report(p)
	}
}

// SandboxParts describes what this machine offers a sandbox, as pairs of a part and its state.
func SandboxParts(ctx context.Context) [][2]string { return sandbox.Parts(ctx) }
