package explore

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
)

// overlap adds the steps in which two handlers overlap to an attempt, and so completes the
// fault.Platform. Every hold has a bound, because a lock or a blocking client may keep the awaited
// event from coming.
type overlap struct{ *attempt }

// until waits for a condition on the records.
func (a overlap) until(ctx context.Context, limit time.Duration, holds func() bool) bool {
	return timing.Until(ctx, a.clock, limit, func() bool {
		a.supervisor.buryOther(ctx) //nolint:errcheck // a membership also expires
		return ledger.Read(a.ledger, func(*ledger.Records) bool { return holds() })
	})
}

func (a overlap) redelivered() bool {
	return slices.ContainsFunc(a.trial.Messages, func(m *ledger.Message) bool { return m.Redelivered })
}

// awaitTurn waits until a second handler is done, or has stood still for a while. A new instance gets longer,
// unless a server is blocking it, because its first message may have to wait for a pool or a child process.
func (a overlap) awaitTurn(ctx context.Context, done func(ledger.State) bool) {
	turn, program := timing.Turn(a.profile), a.supervisor.program
	var warmUp time.Duration
	if a.supervisor.other != nil {
		warmUp = timing.Reaction
	}
	timing.Until(ctx, a.clock, timing.LongestTurn(a.profile)+warmUp, func() bool {
		st, still := a.prober.state(), turn+warmUp
		if ledger.Read(a.ledger, func(r *ledger.Records) bool { return r.Blocked(program, turn) }) {
			still = turn
		}
		return done(st) || a.since(st.Moved) > still && program.Idle()
	})
}

// acknowledged never holds for a job, whose ack is unknown.
func acknowledged(st ledger.State) bool {
	return st.Owed == nil && st.Uncommitted == 0 && st.Fetched.IsZero()
}

func (a overlap) Overtake(ctx context.Context) error {
	program, contact := a.supervisor.program, a.supervisor.contact()
	limit := timing.Reconnect(contact.Reconnect)
	if unmeasured := contact.Cuts == 1; unmeasured {
		limit = timing.Reconnect(timing.ShortPatience(a.profile))
	}
	a.until(ctx, limit, func() bool {
		_, alone := program.Process.Idle()
		return a.redelivered() || alone || program.Ended()
	})
	if a.until(ctx, 0, a.redelivered) {
		a.awaitTurn(ctx, acknowledged)
	}
	a.ledger.With((*ledger.Records).Release)
	_, err := a.waiter.await(ctx, timing.Woken(a.profile, false), a.trial)
	return err
}

func (a overlap) TakeOver(ctx context.Context) error {
	return a.beside(ctx, true, func() error {
		_, err := a.waiter.await(ctx, timing.SecondInstance(a.profile), a.trial)
		return err
	})
}

func (a overlap) Race(ctx context.Context) error {
	return a.beside(ctx, false, func() error {
		if !a.awaitSecond(ctx) {
			a.noteRefusal(ctx)
		} else if !a.sendCopy(ctx) && a.until(ctx, timing.HandOver(a.profile), a.redelivered) {
			a.awaitTurn(ctx, acknowledged)
		}
		return nil
	})
}

// awaitSecond waits for the start of an instance that a held instance may block.
func (a overlap) awaitSecond(ctx context.Context) (admitted bool) {
	second := a.supervisor.program
	a.until(ctx, timing.ShortPatience(a.profile), func() bool {
		blocked := a.since(second.Started) > timing.BlockedStart(a.profile) && second.Idle()
		return second.Ready || second.Ended() || blocked
	})
	return a.mode.admitted(ctx, a)
}

// beside gives the messages of a frozen instance to a second instance, and wakes the frozen
// instance when wait returns.
func (a overlap) beside(ctx context.Context, long bool, wait func() error) error {
	first := a.supervisor.program
	var err error
	if a.profile.Source.Subscribes() {
		err = a.supervisor.evict(ctx)
	}
	if err == nil {
		err = a.supervisor.startSecond(ctx)
	}
	if err == nil {
		err = wait()
	}
	if err == nil {
		err = a.feeder.send(ctx, a.trial, make([]int, a.trial.Fault.Meanwhile)...)
	}
	first.Process.Signal(syscall.SIGCONT, true)
	a.ledger.With((*ledger.Records).Release)
	if err != nil {
		return err
	}
	return a.part(ctx, timing.Woken(a.profile, long))
}

func (a overlap) Join(ctx context.Context) error {
	first := a.supervisor.program
	if err := a.supervisor.startSecond(ctx); err != nil {
		return err
	}
	second := a.supervisor.program
	a.until(ctx, timing.Joining(a.profile), func() bool { return second.Ready || second.Ended() })
	if !a.mode.admitted(ctx, a) {
		return a.keptOut(ctx)
	}
	a.until(ctx, timing.HandOver(a.profile), func() bool { return second.Assigned })
	if err := a.share(ctx, first, second); err != nil {
		return err
	}
	return a.part(ctx, timing.SecondInstance(a.profile))
}

// share gives the fault's further messages to two instances, whose changes wait for each other.
func (a overlap) share(ctx context.Context, first, second *ledger.Instance) error {
	waits := timing.LockstepOf(a.profile, a.feeder.took, false)
	a.ledger.With(func(r *ledger.Records) { r.Lockstep(first, second, waits) })
	for lane := range a.trial.Fault.Meanwhile {
		if err := a.feeder.send(ctx, a.trial, lane); err != nil {
			return err
		}
	}
	return nil
}

func (a overlap) StartTwo(ctx context.Context) error {
	if err := a.supervisor.start(ctx); err != nil {
		return err
	}
	first := a.supervisor.program
	if err := a.supervisor.startSecond(ctx); err != nil {
		return err
	}
	second := a.supervisor.program
	a.ledger.With(func(r *ledger.Records) { r.Lockstep(first, second, timing.LockstepOf(a.profile, 0, true)) })
	a.until(ctx, timing.Joining(a.profile), func() bool {
		return (first.Ready || first.Ended()) && (second.Ready || second.Ended())
	})
	if _, err := a.introduce(ctx); err != nil {
		return err
	}
	return a.part(ctx, timing.Woken(a.profile, false))
}

func (a overlap) Scale(ctx context.Context) error {
	if _, slowdown := timing.Backlog(a.profile); a.trial.Fault.Messages > 1 {
		a.ledger.With(func(r *ledger.Records) { r.Slow(slowdown) })
	}
	first := a.supervisor.program
	if err := a.supervisor.startSecond(ctx); err != nil {
		return err
	}
	second := a.supervisor.program
	joined := func() bool { return second.Ready || second.Ended() }
	a.until(ctx, timing.BeforeJoining(ledger.Read(a.ledger, (*ledger.Records).FastestStart)), joined)
	if err := a.traffic(ctx, timing.Joining(a.profile), joined); err != nil {
		return err
	}
	if !a.mode.admitted(ctx, a) {
		return a.keptOut(ctx)
	}
	if err := a.traffic(ctx, timing.HandOver(a.profile), func() bool { return second.Used }); err != nil {
		return err
	}
	if a.trial.Fault.Meanwhile > 0 {
		if err := a.inLockstep(ctx, first, second); err != nil {
			return err
		}
	}
	// Both instances work for a moment, so that a message that both have fetched is handled twice.
	if err := a.traffic(ctx, timing.SideBySide(a.profile, a.trial.Fault.Messages), func() bool { return false }); err != nil {
		return err
	}
	a.signalOther()
	if err := a.traffic(ctx, a.supervisor.plannedGrace(), first.Ended); err != nil {
		return err
	}
	return a.dismiss(ctx, 0)
}

// inLockstep is share, and waits until the instances have finished the messages.
func (a overlap) inLockstep(ctx context.Context, first, second *ledger.Instance) error {
	defer a.ledger.With((*ledger.Records).Release)
	if err := a.share(ctx, first, second); err != nil {
		return err
	}
	w := timing.SecondInstance(a.profile)
	w.Hasty = true
	_, err := a.waiter.await(ctx, w, a.trial)
	return err
}

// traffic sends messages to all partitions until a condition on the records holds.
func (a overlap) traffic(ctx context.Context, limit time.Duration, over func() bool) error {
	t := a.trial
	for began := a.clock.Now(); a.since(began) < limit && ctx.Err() == nil; {
		interval := timing.Interval(a.profile)
		if a.backlogShrinks() {
			interval /= timing.RefillRate
		}
		if a.until(ctx, interval-a.feeder.took, over) {
			break
		}
		a.hastenRebalance()
		if len(t.Messages) >= timing.MostTraffic {
			continue
		}
		if err := a.feeder.send(ctx, t, len(t.Messages)); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// hastenRebalance brings the heartbeat forward by which the first instance learns that the second waits for partitions.
// The steps are too small for the timeout of a handler.
func (a overlap) hastenRebalance() {
	n, second := a.waiter.nudger, a.supervisor.program
	waits := ledger.Read(a.ledger, func(*ledger.Records) bool { return !second.Used && second.Nudged < timing.Joining(a.profile) })
	if a.profile.Source.Commits && timing.Brisk(a.profile) && waits && n.able() && second.Idle() {
		n.move(timing.NextStep)
	}
}

// backlogShrinks reports whether fewer messages wait than the fault's backlog should have.
func (a overlap) backlogShrinks() bool {
	waiting := ledger.Read(a.ledger, func(*ledger.Records) int { return a.trial.Untouched() })
	return a.trial.Fault.Messages > 1 && waiting < a.trial.Fault.Messages
}

// exclusion matches the last words of a program that lets a single instance run.
var exclusion = regexp.MustCompile(
	`(?i)\b(f?lock(ed|file)?|lease|leader|exclusive|fenced|busy|already (running|bound)|another instance|BlockingIOError)\b`)

// noteRefusal records why the second instance has not subscribed.
func (a overlap) noteRefusal(ctx context.Context) {
	const lastWords = 3 // lines
	t, second := a.trial, a.supervisor.program
	excluded := func() bool { return exclusion.MatchString(second.Output.Lines(lastWords)) }
	a.until(ctx, timing.LastOutput, func() bool { return !second.Ended() || excluded() })
	a.ledger.With(func(*ledger.Records) {
		switch {
		case !second.Ended():
			t.KeptOut = fmt.Sprintf("a second instance has waited for %s", a.since(second.Started).Round(time.Second))
		case excluded():
			t.KeptOut = "a second instance ends: " + a.supervisor.lastLine(second)
		default:
			t.Missed = "a second instance ends: " + a.supervisor.lastLine(second)
		}
	})
}

// keptOut ends a fault whose second instance has not subscribed.
func (a overlap) keptOut(ctx context.Context) error {
	a.noteRefusal(ctx)
	a.single = true
	a.ledger.With((*ledger.Records).Release)
	a.supervisor.program.Process.Kill()
	if other := a.supervisor.other; other != nil {
		a.supervisor.terminate(ctx, other)
	}
	a.supervisor.other = nil
	if err := a.supervisor.reap(ctx); err != nil {
		return err
	}
	return a.recover(ctx)
}

// part lets two instances come to rest, and stops the earlier instance.
func (a overlap) part(ctx context.Context, w timing.Window) error {
	if err := a.mode.part(ctx, a, w); err != nil {
		return err
	}
	a.noteSurvivors(a.trial)
	a.signalOther()
	a.hastenLeave(ctx)
	return a.dismiss(ctx, a.supervisor.plannedGrace())
}

// hastenLeave brings the heartbeat forward for which a leaving member waits if its group is amid a rebalance.
func (a overlap) hastenLeave(ctx context.Context) {
	other := a.supervisor.other
	for range timing.HeartbeatWait / timing.Promptly {
		if other == nil || !a.profile.Source.Commits || timing.Until(ctx, a.clock, timing.LeastQuiet, other.Ended) {
			return
		}
		a.waiter.nudger.nudge(ctx, timing.Promptly)
	}
}

// signalOther begins the shutdown of the earlier instance.
func (a overlap) signalOther() {
	if other := a.supervisor.other; other != nil {
		a.ledger.With(func(*ledger.Records) { other.Stopping = true })
		other.Process.Signal(a.ledger.StopSignal, false)
	}
}

// dismiss waits for the end of the earlier instance, and lets the latest instance take over.
func (a overlap) dismiss(ctx context.Context, grace time.Duration) error {
	a.ledger.With(func(r *ledger.Records) {
		r.Release()
		r.Latest().Worn = a.trial.FaultKind().Hazard
	})
	if err := a.mode.dismiss(ctx, a, grace); err != nil {
		return err
	}
	return a.recover(ctx)
}
