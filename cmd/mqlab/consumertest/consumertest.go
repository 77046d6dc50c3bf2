// Package consumertest is the engine of `mqlab test`. It injects faults into an unmodified
// consumer and finds out whether every message was still handled exactly once.
//
// Deliveries, lasting changes, publishes and acks form one ordered line of moments, and a
// fault strikes before a moment of that line. The instance that recovers from a fault gets
// the next fault. All messages are judged together, after a last look.
package consumertest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
)

// Test is one test of a program.
type Test struct {
	Lab      *labs.Lab // its scenario has a test
	Driver   brokers.Driver
	Broker   brokers.Control
	Protocol wire.Protocol

	State, Runs     string // the state folder, and the root of the run folders
	Version, Client string // for the records

	Choice
	// Enter starts the container of a service, and returns the connection to Serve in that container.
	Enter   func(context.Context) (conn io.ReadWriteCloser, leave func(), err error)
	command []string // the program's command line on this machine

	Say    func(format string, args ...any) // prints a note
	Status func(text string)                // replaces the progress line of a terminal
}

// Run chooses the faults that suit the program, injects them, and saves the evidence.
func (t *Test) Run(ctx context.Context) (*Result, error) {
	done, err := t.inTurn(ctx, false)
	if err != nil {
		return nil, err
	}
	return t.result(done)
}

// Repeat injects the faults of the lab and returns the evidence of the worst finding. watch
// gets the timeline of that fault; it may be nil.
func (t *Test) Repeat(ctx context.Context, watch func(evidence.Moment)) (*evidence.Folder, error) {
	done, err := t.inTurn(ctx, true)
	if err != nil {
		return nil, err
	}
	slices.Reverse(done.Trials) // the last fault wins a tie
	worst := slices.MaxFunc(done.Trials, func(a, b draft) int { return cmp.Compare(gravity(&a.Finding), gravity(&b.Finding)) })
	return t.record(worst, t.Lab, watch)
}

// inTurn performs the test here or in a container, when no other test uses the destination.
func (t *Test) inTurn(ctx context.Context, repeat bool) (*transcript, error) {
	turn, err := t.takeTurn(ctx)
	if err != nil {
		return nil, fmt.Errorf("wait for other tests of %s: %w", t.Lab.Scenario.Destination.Name(), err)
	}
	defer turn.Close() //nolint:errcheck // only the lock matters
	if t.Lab.Scenario.Test.InContainer() {
		return t.delegate(ctx, repeat)
	}
	return t.perform(ctx, repeat)
}

// perform searches for faults, or repeats the faults of the lab.
func (t *Test) perform(ctx context.Context, repeat bool) (*transcript, error) {
	faults := (*session).explore
	if repeat {
		faults = func(s *session, ctx context.Context) error { return s.replay(ctx, t.Lab.Scenario.Test.Faults) }
	}
	s, err := t.run(ctx, faults)
	if err != nil {
		return nil, err
	}
	return s.transcript(), nil
}

// run does the baseline run and then calls faults, unless the baseline run has failed.
func (t *Test) run(ctx context.Context, faults func(*session, context.Context) error) (*session, error) {
	defer t.Status("")
	s := newSession(t)
	err := s.open(ctx)
	if err == nil {
		err = s.baseline(ctx)
	}
	goOn := err == nil && !t.Dry && s.trials[0].finding.Outcome == evidence.Once
	if goOn {
		err = faults(s, ctx)
	}
	s.close(ctx)
	var o obstacle
	switch {
	case ctx.Err() != nil:
		return nil, fmt.Errorf("interrupted; the program's data stays, for messages with numbers up to %d", s.post.last)
	case errors.As(err, &o):
		s.giveUp(o)
	case err != nil:
		return nil, err
	}
	s.hints()
	return s, nil
}

// obstacle is an error of the set-up or of the program that leaves the test without a verdict.
type obstacle struct{ error }

// explore is the whole test after the baseline run.
func (s *session) explore(ctx context.Context) error {
	first, last := s.habits.faults(), s.lastFaults()
	s.planned = len(first) + len(turningPoints(s.habits.one.steps())) + len(last)
	for _, f := range first {
		if _, err := s.inject(ctx, f, s.habits.alternatives(f.Halt)...); err != nil {
			return err
		}
	}
	if err := s.search(ctx); err != nil {
		return err
	}
	if err := s.searchPartial(ctx, labs.HowKillWorker, "worker killed before "); err != nil {
		return err
	}
	if s.FailWrites {
		if err := s.searchPartial(ctx, labs.HowFailWrite, "error at "); err != nil {
			return err
		}
	}
	if err := s.replay(ctx, append(last, s.startFaults()...)); err != nil {
		return err
	}
	s.applyPolicy()
	return s.confirm(ctx)
}

// replay injects faults, takes the last look, and judges all trials.
func (s *session) replay(ctx context.Context, faults []labs.Injection) error {
	for _, f := range faults {
		if _, err := s.inject(ctx, f); err != nil {
			return err
		}
	}
	if err := s.lastLook(ctx, s.trials); err != nil {
		return err
	}
	for _, t := range s.trials {
		if t.finding.Outcome == "" || t.finding.Outcome == evidence.Once {
			t.finding = s.judge(t)
		}
	}
	return nil
}

// confirm repeats the first failed fault alone. If the failure does not return, confirm adds
// the following fault, which may have done the damage, and then the preceding fault.
func (s *session) confirm(ctx context.Context) error {
	all := s.trials
	defer func() { s.trials = all }()
	struck := slices.DeleteFunc(slices.Clone(all), func(t *trial) bool { return !t.struck() })
	i := firstFailure(struck)
	if i < 0 || s.blocked != "" { // a program that is still stuck has shown the failure at every start
		return nil
	}
	s.confirming = true
	for _, group := range [][]*trial{struck[i : i+1], struck[i:min(i+2, len(struck))], struck[max(0, i-1) : i+1]} {
		s.trials = nil
		err := s.replay(ctx, injections(group))
		if errors.As(err, &obstacle{}) {
			break
		}
		if err != nil {
			return err
		}
		if slices.ContainsFunc(s.trials, func(t *trial) bool { return t.fails() && t.finding.Outcome == struck[i].finding.Outcome }) {
			struck[i].needs = injections(group)
			return nil
		}
	}
	struck[i].needs, struck[i].sporadic = injections(struck), true
	return nil
}

// firstFailure returns the index of the first failed trial, or -1. A fault that strikes by the
// clock comes last, because it may miss when it is repeated.
func firstFailure(trials []*trial) int {
	if i := slices.IndexFunc(trials, func(t *trial) bool { return t.fails() && t.Halt.Delay == 0 }); i >= 0 {
		return i
	}
	return slices.IndexFunc(trials, (*trial).fails)
}

func injections(trials []*trial) (all []labs.Injection) {
	for _, t := range trials {
		all = append(all, t.Injection)
	}
	return all
}
