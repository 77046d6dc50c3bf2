package inject

import (
	"context"
	"time"

	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/run/loop"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// In the steps of this file, two healthy instances share the messages.

// startIsOver needs the lock.
func startIsOver(i *ledger.Instance) bool { return i.Ready || i.Ended() }

// startSecond returns the running instance and a new one.
func (a *attempt) startSecond(ctx context.Context) (first, second *ledger.Instance, err error) {
	err = a.Supervisor.StartSecond(ctx)
	return a.Supervisor.Other(), a.Supervisor.Latest(), err
}

// Join gives workers half of the fault's further jobs as a backlog, unless only a running one can add them.
func (a *attempt) Join(ctx context.Context) (err error) {
	var first, second *ledger.Instance
	further := a.trial.Fault.Meanwhile
	if a.Profile.Source.Jobs && !a.Feeder.CallsProgram() {
		first, second, err = a.startOnBacklog(ctx, further/2)
		further -= further / 2
	} else {
		first, second, err = a.startSecond(ctx)
	}
	if err != nil {
		return err
	}
	a.until(ctx, forSecond, timing.Joining(a.Profile), func() bool { return startIsOver(second) })
	if !a.admitted(ctx) {
		return a.keptOut(ctx)
	}
	a.until(ctx, forSecond, timing.HandOver(a.Profile), func() bool { return second.Assigned })
	if err := a.share(ctx, first, second, further); err != nil {
		return err
	}
	return a.part(ctx, timing.SecondInstance(a.Profile))
}

// share gives some further messages to two instances, whose changes wait for each other.
func (a *attempt) share(ctx context.Context, first, second *ledger.Instance, messages int) error {
	waits := timing.LockstepOf(a.Profile, a.Feeder.Took(), false)
	a.Ledger.With(func(r *ledger.Records) { r.Lockstep(first, second, waits) })
	a.beginRace(nil)
	for lane := range messages {
		if err := a.Feeder.Send(ctx, a.trial, lane); err != nil {
			return err
		}
	}
	a.awaitRace(ctx)
	return nil
}

func (a *attempt) StartTwo(ctx context.Context) error {
	a.beginRace(ledger.Numbers(a.trial.Messages))
	if err := a.Supervisor.Start(ctx); err != nil {
		return err
	}
	first, second, err := a.startSecond(ctx)
	if err != nil {
		return err
	}
	a.Ledger.With(func(r *ledger.Records) { r.Lockstep(first, second, timing.LockstepOf(a.Profile, 0, true)) })
	a.until(ctx, forSecond, timing.Joining(a.Profile), func() bool { return startIsOver(first) && startIsOver(second) })
	a.awaitRace(ctx)
	if _, err := a.introduce(ctx); err != nil {
		return err
	}
	if err := a.awaitSweepers(ctx); err != nil {
		return err
	}
	return a.part(ctx, timing.Woken(a.Profile, false))
}

func (a *attempt) Scale(ctx context.Context) error {
	if _, slowdown := timing.Backlog(a.Profile); a.trial.Fault.Messages > 1 {
		a.Ledger.With(func(r *ledger.Records) { r.Slow(slowdown) })
	}
	first, second, err := a.startSecond(ctx)
	if err != nil {
		return err
	}
	joined := func() bool { return startIsOver(second) }
	a.until(ctx, forSecond, timing.BeforeJoining(ledger.Read(a.Ledger, (*ledger.Records).FastestStart)), joined)
	if err := a.traffic(ctx, timing.Joining(a.Profile), joined); err != nil {
		return err
	}
	if !a.admitted(ctx) {
		return a.keptOut(ctx)
	}
	if err := a.traffic(ctx, timing.HandOver(a.Profile), func() bool { return second.Used }); err != nil {
		return err
	}
	if a.trial.Fault.Meanwhile > 0 {
		if err := a.inLockstep(ctx, first, second); err != nil {
			return err
		}
	}
	// Both instances work for a moment, so that a message that both have fetched is handled twice.
	if err := a.traffic(ctx, timing.SideBySide(a.Profile, a.trial.Fault.Messages), never); err != nil {
		return err
	}
	if err := a.leaveAmidTraffic(ctx, first); err != nil {
		return err
	}
	return a.roundUpTraffic(ctx)
}

// roundUpTraffic sends the rest of the fault's messages, and ends it. The load of the machine must not decide their
// number, because each number needs references of its own. With --send, the extra messages would take too long.
func (a *attempt) roundUpTraffic(ctx context.Context) error {
	if sent := len(a.trial.Messages); !a.Setup.ByCommand {
		for lane := sent; lane < timing.Traffic(sent); lane++ {
			if err := a.Feeder.Send(ctx, a.trial, lane); err != nil {
				return err
			}
		}
	}
	return a.dismiss(ctx, 0)
}

// backlogIsFull reports whether further messages would only wait. A busy machine thus gets no more traffic than an idle one.
func (a *attempt) backlogIsFull() bool {
	return ledger.Locked(a.Ledger, a.trial.Untouched) >= timing.FullBacklog
}

// leaveAmidTraffic stops the first instance. For a program that does not handle the signal, that is a crash, so it comes
// after an ack and not at a random step. The search has crashed the program at all of those.
func (a *attempt) leaveAmidTraffic(ctx context.Context, first *ledger.Instance) error {
	if !a.Profile.Process.Graceful {
		a.Ledger.With(func(*ledger.Records) { first.StopsAtAck = true })
		if err := a.traffic(ctx, timing.LongestTurn(a.Profile), func() bool { return first.Stopping }); err != nil {
			return err
		}
	}
	a.signalOther()
	return a.traffic(ctx, a.Supervisor.PlannedGrace(), first.Ended)
}

// inLockstep is share, and waits until the instances have finished the messages.
func (a *attempt) inLockstep(ctx context.Context, first, second *ledger.Instance) error {
	defer a.release()
	defer a.endRace()
	if err := a.share(ctx, first, second, a.trial.Fault.Meanwhile); err != nil {
		return err
	}
	w := timing.SecondInstance(a.Profile)
	w.Hasty = true
	return a.await(ctx, w)
}

// traffic sends messages to all partitions until a condition on the ledger's records holds.
func (a *attempt) traffic(ctx context.Context, limit time.Duration, condition func() bool) error {
	t := a.trial
	var over, hurries bool
	var sent time.Duration
	var ticks int
	update := func(ctx context.Context, now loop.State) error {
		a.Supervisor.ReapOther(ctx) //nolint:errcheck // a membership also expires
		over, hurries = a.holds(condition), a.awaitsHeartbeat()
		if over || now.Elapsed-sent < a.interval() {
			return nil
		}
		sent, ticks = now.Elapsed, now.Skips+1
		if len(t.Messages) >= timing.MostTraffic || a.backlogIsFull() {
			return nil
		}
		return a.Feeder.Send(ctx, t, len(t.Messages))
	}
	next := func(now loop.State) loop.Action {
		switch {
		case over:
			return loop.Stop()
		case hurries && now.Skips < ticks: // one step for each message is too little for the timeout of a handler
			return loop.Skip(clock.NextTimer, timing.NextStep)
		}
		return loop.Sleep()
	}
	neverRests := func(loop.State) time.Duration { return 0 }
	_, err := a.Loop.Run(ctx, loop.Goal{Why: "traffic for two instances", Limit: limit, Update: update, Next: next, Patience: neverRests})
	return err
}

// interval returns the time between two messages. It is shorter while fewer wait than the fault's backlog should have.
func (a *attempt) interval() time.Duration {
	interval, backlog := timing.Interval(a.Profile), a.trial.Fault.Messages
	if backlog > 1 && ledger.Locked(a.Ledger, a.trial.Untouched) < backlog {
		return interval / timing.RefillRate
	}
	return interval
}

// awaitsHeartbeat reports whether the second instance waits for partitions, of which the first learns with a heartbeat.
func (a *attempt) awaitsHeartbeat() bool {
	second := a.Supervisor.Latest()
	switch {
	case !a.Profile.Source.Commits, !timing.Brisk(a.Profile), !a.Clock.Facts().Skips(clock.NextTimer):
		return false
	case a.holds(func() bool { return second.Used || second.Nudged >= timing.Joining(a.Profile) }):
		return false
	}
	return second.Idle()
}
