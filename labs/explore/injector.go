package explore

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// injector takes the program through a fault.
type injector struct {
	*shared
	supervisor *supervisor
	prober     *prober
	waiter     *waiter
	feeder     *feeder
	recorder   *recorder
	backlog    *backlog
	books      *books
	outage     time.Duration  // bounds an outage
	stalled    []fault.Hazard // see plan.Situation
	filtered   bool           // as above
	single     bool           // a second instance does not start beside the first
}

// impossible returns why a fault cannot be tried, or "".
func (in *injector) impossible(f plan.Fault) string {
	setup := &in.recorder.setup
	now := plan.Situation{
		Profile: in.profile, Choice: setup.Choice, Broker: setup.Broker, Stuck: in.course.Stuck, Stalled: in.stalled,
		Filtered: in.filtered, FixedTimers: !in.waiter.nudger.able(),
	}
	return now.Impossible(f.Injection)
}

// counts reports whether a trial's failure counts for the verdict.
func (in *injector) counts(t *ledger.Trial) bool {
	setup := &in.recorder.setup
	return setup.Replay || setup.Choice.Counts(t.FaultKind(), in.profile)
}

// omit records a fault that cannot be tried.
func (in *injector) omit(f plan.Fault, reason string) *attempt {
	a := &attempt{injector: in}
	in.ledger.With(func(r *ledger.Records) {
		a.trial = r.Add(f.Injection)
		a.trial.Point, a.trial.NotTried = f.Point, reason
	})
	return a
}

// inject strikes the program while it handles new messages, and waits until it has recovered.
// inject completes p with the fault's name, and reports p when the fault begins.
func (in *injector) inject(ctx context.Context, f plan.Fault, p Progress) (*attempt, error) {
	if reason := in.impossible(f); reason != "" {
		return in.omit(f, reason), nil
	}
	if err := in.prepare(ctx, f); err != nil {
		return nil, err
	}
	if endangers, err := in.endangersOthers(ctx, f); endangers || err != nil {
		return in.omit(f, history.SharedTopic), err
	}
	a, before := in.begin(f), in.prober.auditor.now
	p.Name = a.trial.Fault.Name
	in.progress(p)
	if f.NewGroup {
		if joined, err := in.joinAsNew(ctx, a.trial); !joined {
			return a, err
		}
	}
	if err := in.strike(ctx, a.trial, f); err != nil {
		return nil, err
	}
	if in.struck(a.trial) {
		for _, step := range a.trial.FaultKind().Recovery {
			if err := step(a.platform(), ctx); err != nil {
				return nil, err
			}
		}
	}
	err := cmp.Or(in.mode.prove(ctx, a), ctx.Err())
	if in.ledger.With((*ledger.Records).DisarmSecondKill); err != nil {
		return nil, err
	}
	in.end(a.trial)
	in.review(a.trial)
	err = cmp.Or(in.revive(ctx, a.trial), in.closeBooks(ctx, a.trial))
	in.prober.auditor.findBlank(a.trial, before)
	return a, err
}

// closeBooks first waits for a slow timer, whose change to a total would otherwise count for the next fault.
func (in *injector) closeBooks(ctx context.Context, t *ledger.Trial) error {
	if in.waiter.skipper.eager && in.books.totals != nil && t.Stall == nil {
		if _, err := in.waiter.await(ctx, timing.Recovery(in.profile), t); err != nil {
			return err
		}
	}
	return in.books.close(ctx, t, false)
}

// prepare stops the running instance if that instance does not suit a fault.
func (in *injector) prepare(ctx context.Context, f plan.Fault) error {
	kind := f.Halt.Kind()
	// The relay is in the program's way only for the hazard that needs it. The instance after an outage meets
	// that hazard next.
	if in.supervisor.relay = nil; kind.Hazard == fault.Errors || kind.Relays || kind == fault.OutageKill {
		in.supervisor.relay = plan.Servers(in.profile)
	}
	unsuited := ledger.Read(in.ledger, func(r *ledger.Records) bool {
		i := r.Latest()
		asGoodAsNew := !in.profile.Source.Declared && !i.Used && !f.Halt.Starting
		return f.NewGroup || f.Fresh && !asGoodAsNew || worn(i, kind) || i.Ahead || kind.Relays && !i.Relayed && in.supervisor.relay != nil
	})
	if !unsuited {
		return nil
	}
	return in.retire(ctx)
}

// worn reports whether a fault could get the blame for an instance's broken connections or stale memory.
func worn(i *ledger.Instance, next *fault.Kind) bool {
	return i.Worn != "" && (i.Worn != next.Hazard || next.Hazard == fault.Workers || i.Stale)
}

// retire replaces the running instance. If it has survived errors, it first gets the time of day that nudges have
// saved, because a retry may be waiting in its memory.
func (in *injector) retire(ctx context.Context) error {
	var t *ledger.Trial
	var owed time.Duration
	in.ledger.With(func(r *ledger.Records) {
		if i := r.Latest(); i.Worn != "" && i.Worn != fault.Instances && i.Serves() && !i.Ahead {
			t, owed = r.Current, timing.CatchUp(i.Nudged)
		}
	})
	if owed > 0 && !in.course.Stuck {
		look := func() { in.prober.lookAfterSkips(ctx) }
		_, err := in.waiter.settleFor(ctx, owed, in.course.Ahead, look, []*ledger.Trial{t})
		if err = cmp.Or(err, in.books.close(ctx, t, false)); err != nil {
			return err
		}
	}
	return in.waiter.retire(ctx)
}

// endangersOthers reports whether a fault could move the group past a foreign message, or back before one.
func (in *injector) endangersOthers(ctx context.Context, f plan.Fault) (bool, error) {
	if moves := f.NewGroup || f.Halt.Kind() == fault.Rewind; !moves || in.backlog.sifter == nil {
		return false, nil
	}
	if err := in.waiter.retire(ctx); err != nil {
		return false, err
	}
	return in.backlog.busy(ctx)
}

// revive restarts a program that is stuck under a condition or after a lasting trouble, so that the other hazards can be tried.
func (in *injector) revive(ctx context.Context, t *ledger.Trial) error {
	if t.Stall == nil || !t.Struck() || in.counts(t) && !t.FaultKind().Lingers() || t.FaultKind().Truncates {
		return nil
	}
	return in.restart(ctx, t)
}

// restart replaces the instance that a fault has left stuck, and rules out the other faults of that hazard.
func (in *injector) restart(ctx context.Context, t *ledger.Trial) error {
	if t.Stall.Unanswered { // its shutdown would wait for the call too
		in.supervisor.program.Process.Kill()
	}
	if err := in.supervisor.stop(ctx); err != nil {
		return err
	}
	stall, err := in.waiter.await(ctx, timing.SecondInstance(in.profile), t)
	in.course.Stuck, in.stalled = stall != nil, append(in.stalled, t.FaultKind().Hazard)
	return err
}

// noteSurvivors notes the messages whose acks have come from an instance that still runs.
func (in *injector) noteSurvivors(t *ledger.Trial) {
	in.ledger.With(func(*ledger.Records) {
		for _, m := range t.Messages {
			m.Work.Survived = m.Work.Survived || m.Survived()
		}
	})
}

func (in *injector) begin(f plan.Fault) *attempt {
	if in.course.Stage == history.Baseline {
		in.course.Stage = history.Faults
	}
	a, looks := &attempt{injector: in}, len(in.prober.looks)
	in.ledger.With(func(r *ledger.Records) {
		a.trial = r.Add(f.Injection)
		a.trial.Point, a.trial.Span.LooksBefore, a.trial.Span.LooksAfter = f.Point, looks, looks
		r.Current, a.trial.Covers = a.trial, f.Covers
	})
	return a
}

func (in *injector) end(t *ledger.Trial) {
	t.Span.Ended, t.Span.LooksAfter = in.clock.Now(), len(in.prober.looks)
}

// joinAsNew starts an instance whose group seems never to have committed. If the program cannot
// start that way, the trial ends as not tried.
func (in *injector) joinAsNew(ctx context.Context, t *ledger.Trial) (joined bool, err error) {
	cursor, err := able[sources.Cursor](in.source, "make a group look new")
	if err != nil {
		return false, err
	}
	cursor.LookNew(true)
	stall, err := in.waiter.await(ctx, timing.Window{Hasty: true})
	if err != nil || stall == nil {
		return err == nil, err
	}
	cursor.LookNew(false)
	t.NotTried = history.NeedsOffsets
	return false, in.supervisor.stop(ctx)
}

// able returns an optional interface of a source.
func able[T any](source sources.Source, to string) (T, error) {
	optional, ok := source.(T)
	if !ok {
		return optional, obstacle("mqlab cannot %s on this broker", to)
	}
	return optional, nil
}

// strike sends messages until the fault or one of its fallbacks strikes.
func (in *injector) strike(ctx context.Context, t *ledger.Trial, f plan.Fault) error {
	w, count := timing.Armed(in.profile), max(1, f.Messages)
	w.Hasty = f.Halt.Acked && f.Halt.Slow // the timer fires while a write is held
	err := in.feeder.feed(ctx, t, count, w)
	for _, fallback := range f.Fallbacks {
		if err != nil || t.Stall != nil || in.struck(t) || in.missed(t) {
			break
		}
		in.ledger.With(func(*ledger.Records) { t.Fault.Halt = fallback })
		err = in.feeder.feed(ctx, t, count, w)
	}
	return err
}

func (in *injector) missed(t *ledger.Trial) bool {
	return ledger.Read(in.ledger, func(*ledger.Records) bool { return t.Missed != "" })
}

// review notes what a fault has left behind, and what that says about the program.
func (in *injector) review(t *ledger.Trial) {
	in.course.Stuck = in.course.Stuck || t.Stall != nil
	t.Unfinished = !in.prober.done(t)
	in.noteSurvivors(t)
	// A stall ends without a look.
	shown, current := in.prober.shown, in.prober.current() && t.Stall == nil
	in.ledger.With(func(r *ledger.Records) {
		for _, m := range ledger.MessagesOf(r.Trials) {
			m.Suspect = shown[m.Number] == 0 && current && !m.Malformed && !in.prober.work().Void(m)
			in.filtered = in.filtered || m.Suspect && len(r.Contact.Filters) > 1
			if m.Trial != t.Index && m.DeliveredIn == t {
				t.Redelivered = append(t.Redelivered, m.Number)
			}
		}
		if cursor, ok := in.source.(sources.Cursor); ok {
			in.reviewPassedOver(t, cursor.Overshot())
		}
	})
}

// reviewPassedOver looks at the messages of a trial that the next instance has not fetched.
func (in *injector) reviewPassedOver(t *ledger.Trial, overshot bool) {
	for _, m := range t.Messages {
		switch {
		case m.Ending != history.PassedOver:
		case overshot:
			// An offset beyond the end of a quiet topic may later cause a reset that hides the loss.
			m.Overshot = m.Suspect
		case m.Deliveries > 0 && slices.Max(in.prober.times(m)) > 0:
			in.profile.Guesses.OwnOffsets = true
		}
	}
}
