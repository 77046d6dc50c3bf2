package servicetest

import (
	"cmp"
	"context"
	"errors"
	"sync"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/sandbox"
	"github.com/mqlab/mqlab/servicetest/progress"
	"github.com/mqlab/mqlab/servicetest/run"
)

// withSandbox calls use with a sandbox that is set up. c needs only its Brokers and Caches, which may be nil.
func (t *Test) withSandbox(ctx context.Context, c sandbox.Config, use func(*sandbox.Sandbox) (*Result, error)) (_ *Result, err error) {
	sc := t.Lab.Scenario
	t.Progress = oneAtATime(t.Progress)
	c.Test, c.Seed, c.Login, c.Patience = sc.Test, sc.Seed, t.Protocol.Login, run.Patience(&sc)
	c.Note = func(line string) { t.Progress(progress.Progress{Phase: progress.Sandboxed, Name: line}) }
	box, prepare := t.Searched.Take(), func(box *sandbox.Sandbox) error { return box.Reuse(ctx, c) }
	if box == nil {
		if box, err = sandbox.Open(ctx, c); err != nil {
			return nil, err
		}
		prepare = func(box *sandbox.Sandbox) error { return box.SetUp(ctx) }
	}
	defer func() { err = errors.Join(err, box.Close()) }()
	if err := t.checkBroker(ctx, box); err != nil {
		return nil, err
	}
	if err := prepare(box); err != nil {
		return nil, err
	}
	if err := t.prepareSamples(ctx, box); err != nil {
		return nil, err
	}
	result, err := use(box)
	if ctx.Err() == nil && result != nil {
		box.MentionUnused()
	}
	return result, cmp.Or(interruption(ctx), err)
}

// checkBroker tells the user about the broker. It connects a sandbox for a program that has none.
func (t *Test) checkBroker(ctx context.Context, box *sandbox.Sandbox) error {
	switch broker := t.Broker.Origin(); {
	case broker.Product == brokers.NoProduct:
	case broker.Adopted:
		return errors.New("the sandbox needs a broker of its own, and this one was running before the test")
	case broker.Borrowed != "":
		box.Say(broker.Product, broker.Borrowed)
	case broker.Simulated():
		box.Say(broker.Product, "simulated")
	default:
		box.Say(broker.Product, broker.String()+", started for this test")
	}
	if box.Brokers == nil {
		return box.Connect(ctx, t.Protocol, t.Broker.Origin().Address.URL())
	}
	return nil
}

// oneAtATime also drops the notes and the warnings that another world has already made.
func oneAtATime(report func(progress.Progress)) func(progress.Progress) {
	var mu sync.Mutex
	said := map[string]bool{}
	return func(p progress.Progress) {
		mu.Lock()
		defer mu.Unlock()
		if p.Phase == progress.Sandboxed || p.Phase == progress.Warning {
			if said[p.Name] {
				return
			}
			said[p.Name] = true
		}
		report(p)
	}
}

// SandboxParts describes what this machine offers a sandbox, as pairs of a part and its state.
func SandboxParts(ctx context.Context) [][2]string { return sandbox.Parts(ctx) }
